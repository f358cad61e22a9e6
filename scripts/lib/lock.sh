# shellcheck shell=bash
# Sourced by the scripts that build.

# Waits for an exclusive lock on the file that is open as descriptor 9. Closing the descriptor releases it.
lock_descriptor_9() {
  if command -v flock >/dev/null; then
    flock 9
  else
    # macOS has no flock command. The lock belongs to the open file, so it outlives this Perl process.
    perl -e 'open(my $file, ">&=", 9) or die "$!\n"; flock($file, 2) or die "$!\n"'
  fi
}
