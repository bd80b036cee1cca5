/*
 * A library for LD_PRELOAD. While the file in HANGING_SYNCS or HANGING_WRITES exists, these calls wait for all files whose paths begin
 * with HANGING_PATHS. Unlike a frozen file system, it leaves a process that can be killed.
 */
#define _GNU_SOURCE
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static bool is_on(const char *switch_name) {
  const char *file = getenv(switch_name);
  return file != NULL && access(file, F_OK) == 0;
}

static bool is_affected(int descriptor) {
  const char *prefix = getenv("HANGING_PATHS");
  char link[32];
  char target[PATH_MAX] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  return prefix != NULL && readlink(link, target, sizeof target - 1) > 0 && strncmp(target, prefix, strlen(prefix)) == 0;
}

static int when_free(const char *switch_name, int descriptor) {
  while (is_on(switch_name) && is_affected(descriptor)) {
    usleep(20000);
  }
  return descriptor;
}

ssize_t write(int descriptor, const void *bytes, size_t count) {
  return syscall(SYS_write, when_free("HANGING_WRITES", descriptor), bytes, count);
}

ssize_t writev(int descriptor, const struct iovec *parts, int count) {
  return syscall(SYS_writev, when_free("HANGING_WRITES", descriptor), parts, count);
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t count, off64_t position) {
  return syscall(SYS_pwrite64, when_free("HANGING_WRITES", descriptor), bytes, count, position);
}

ssize_t pwrite(int descriptor, const void *bytes, size_t count, off_t position) {
  return pwrite64(descriptor, bytes, count, position);
}

int fsync(int descriptor) {
  return (int) syscall(SYS_fsync, when_free("HANGING_SYNCS", descriptor));
}

int fdatasync(int descriptor) {
  return (int) syscall(SYS_fdatasync, when_free("HANGING_SYNCS", descriptor));
}
