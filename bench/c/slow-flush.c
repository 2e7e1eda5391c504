/* A library for LD_PRELOAD. While the file $SLOW_FLUSH_SWITCH exists, each flush on the device of
 * $SLOW_FLUSH_PATH takes $SLOW_FLUSH_MS longer.
 */
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int flush(long call, int descriptor) {
  struct stat file, slow;
  if (access(getenv("SLOW_FLUSH_SWITCH"), F_OK) == 0 && fstat(descriptor, &file) == 0 &&
      stat(getenv("SLOW_FLUSH_PATH"), &slow) == 0 && file.st_dev == slow.st_dev)
    usleep(1000 * atoi(getenv("SLOW_FLUSH_MS")));
  return (int)syscall(call, descriptor);
}

int fsync(int descriptor) { return flush(SYS_fsync, descriptor); }
int fdatasync(int descriptor) { return flush(SYS_fdatasync, descriptor); }
