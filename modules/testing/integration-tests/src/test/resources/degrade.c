/*
 * Degrades the disk and the network of a process without root; see NodeFaults. Each node marks its packets with its own
 * TTL, so that a socket filter can drop them by sender although all nodes share one address.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The values in the file that the test changes, in the order of NodeFaults.Setting. */
enum { WRITE_MILLIS, SYNC_MILLIS, READ_MILLIS, LOG_MILLIS, IS_FULL, FIRST_TTL, LAST_TTL, PORT, LOSS_PERCENT, SETTINGS };

static const int unset[SETTINGS];
static const volatile int *settings = unset;
static const char *data = "";
static int ttl;

static int is_data(const char *path) {
    return strncmp(path, data, strlen(data)) == 0;
}

static int is_data_file(int fd) {
    char name[32], target[4096] = {0};
    snprintf(name, sizeof name, "/proc/self/fd/%d", fd);
    return readlink(name, target, sizeof target - 1) > 0 && is_data(target);
}

/* Reads the setting again while it waits, so that a healed disk completes its pending calls. */
static void stall(int setting, int fd) {
    if (settings[setting] > 0 && (setting == LOG_MILLIS || is_data_file(fd))) {
        for (int millis = 0; millis < settings[setting]; millis += 20) {
            usleep(20000);
        }
    }
}

ssize_t write(int fd, const void *buffer, size_t length) {
    stall(fd == STDERR_FILENO ? LOG_MILLIS : WRITE_MILLIS, fd);
    return syscall(SYS_write, fd, buffer, length);
}

ssize_t pread(int fd, void *buffer, size_t length, off_t offset) {
    stall(READ_MILLIS, fd);
    return syscall(SYS_pread64, fd, buffer, length, offset);
}

int fsync(int fd) {
    stall(SYNC_MILLIS, fd);
    return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
    stall(SYNC_MILLIS, fd);
    return syscall(SYS_fdatasync, fd);
}

int statvfs64(const char *path, struct statvfs64 *volume) {
    int (*next)(const char *, struct statvfs64 *) = dlsym(RTLD_NEXT, "statvfs64");
    int status = next(path, volume);
    if (status == 0 && settings[IS_FULL] && is_data(path)) {
        volume->f_bavail = 0;
    }
    return status;
}

/* Drops a share of the packets from a range of TTLs to one port, or to any if that is 0. */
static void attach_filter(int fd) {
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_B | BPF_ABS, SKF_NET_OFF + 8),
        BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, settings[FIRST_TTL], 0, 7),
        BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, settings[LAST_TTL], 6, 0),
        BPF_STMT(BPF_LD | BPF_H | BPF_ABS, 2),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, settings[PORT], 0, settings[PORT] == 0 ? 0 : 4),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, SKF_AD_OFF + SKF_AD_RANDOM),
        BPF_STMT(BPF_ALU | BPF_MOD | BPF_K, 100),
        BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, settings[LOSS_PERCENT], 1, 0),
        BPF_STMT(BPF_RET | BPF_K, 0),
        BPF_STMT(BPF_RET | BPF_K, -1),
    };
    struct sock_fprog program = {sizeof steps / sizeof *steps, steps};
    int protocol = 0;
    socklen_t size = sizeof protocol;
    if (getsockopt(fd, SOL_SOCKET, SO_PROTOCOL, &protocol, &size) == 0 && protocol == IPPROTO_TCP) {
        setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program);
    }
}

/* An accepted socket inherits the TTL and the filter of its listener. */
int socket(int domain, int type, int protocol) {
    int fd = syscall(SYS_socket, domain, type, protocol);
    if (fd >= 0 && (domain == AF_INET || domain == AF_INET6)) {
        setsockopt(fd, IPPROTO_IP, IP_TTL, &ttl, sizeof ttl);
        if (settings[LOSS_PERCENT] > 0) {
            attach_filter(fd);
        }
    }
    return fd;
}

/* Applies a change several times, because a socket may be opened during a pass. */
static void *follow_loss(void *unused) {
    for (int applied = 0, passes = 0;; usleep(50000)) {
        if (applied != settings[LOSS_PERCENT]) {
            applied = settings[LOSS_PERCENT];
            passes = 3;
        }
        DIR *descriptors = passes > 0 ? opendir("/proc/self/fd") : NULL;
        if (descriptors != NULL) {
            for (struct dirent *entry = readdir(descriptors); entry != NULL; entry = readdir(descriptors)) {
                attach_filter(atoi(entry->d_name));
            }
            closedir(descriptors);
            passes--;
        }
    }
    return unused;
}

__attribute__((constructor)) static void start(void) {
    int fd = open(getenv("DEGRADE_SETTINGS"), O_RDONLY);
    void *mapped = mmap(NULL, sizeof unset, PROT_READ, MAP_SHARED, fd, 0);
    if (mapped == MAP_FAILED) {
        perror("DEGRADE_SETTINGS");
        exit(1);
    }
    close(fd);
    data = getenv("DEGRADE_DATA");
    ttl = atoi(getenv("DEGRADE_TTL"));
    settings = mapped;
    pthread_t thread;
    pthread_create(&thread, NULL, follow_loss, NULL);
}
