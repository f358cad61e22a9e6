/*
 * Replaces each sync of a process by an exact delay, so that nodes on one machine behave as if each had its own disk.
 * The file that SYNC_DELAY_FILE names holds the microseconds. With 0, the real disk syncs.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static int delay_file;

static int sync_or_wait(long call, int fd) {
    char text[16] = {0};
    if (pread(delay_file, text, sizeof text - 1, 0) < 0) {
        return -1;
    }
    int micros = atoi(text);
    if (micros == 0) {
        return syscall(call, fd);
    }
    prctl(PR_SET_TIMERSLACK, 1); /* the default slack adds 50 microseconds */
    return usleep(micros);
}

int fsync(int fd) {
    return sync_or_wait(SYS_fsync, fd);
}

int fdatasync(int fd) {
    return sync_or_wait(SYS_fdatasync, fd);
}

__attribute__((constructor)) static void start(void) {
    delay_file = open(getenv("SYNC_DELAY_FILE"), O_RDONLY | O_CLOEXEC);
    if (delay_file < 0) {
        perror("SYNC_DELAY_FILE");
        exit(1);
    }
}
