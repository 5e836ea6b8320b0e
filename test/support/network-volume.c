// When preloaded, this delays each read, fsync and synchronous write below $VOLUME_PATH by $VOLUME_DELAY_MICROS,
// however many are in flight. The calling thread blocks. The file $VOLUME_COUNTER counts the reads of key runs.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum call { READ, WRITE, SYNC };
enum place { OUTSIDE, INSIDE, KEY_RUN };
// A higher descriptor shares its slot with a lower one.
#define SLOTS 256

static const char *prefix;
static struct timespec delay;
static uint64_t *key_reads;

__attribute__((constructor)) static void start(void) {
  long micros = atol(getenv("VOLUME_DELAY_MICROS"));
  delay = (struct timespec){micros / 1000000, micros % 1000000 * 1000};
  int fd = open(getenv("VOLUME_COUNTER"), O_RDWR);
  key_reads = mmap(NULL, sizeof *key_reads, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (key_reads == MAP_FAILED) abort();
  close(fd);
  prefix = strdup(getenv("VOLUME_PATH"));
}

static enum place look_up(int fd) {
  char link[64], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  path[length < 0 ? 0 : length] = 0;
  if (strncmp(path, prefix, strlen(prefix)) != 0) return OUTSIDE;
  return strstr(strrchr(path, '/'), ".run") == NULL ? INSIDE : KEY_RUN;
}

// A lookup in /proc costs more CPU time than the read itself, so its result is kept while the file is unchanged.
static enum place place_of(int fd) {
  static __thread struct known { ino_t inode; struct timespec changed; enum place place; } slots[SLOTS];
  struct stat file;
  if (fstat(fd, &file) != 0 || !(S_ISREG(file.st_mode) || S_ISDIR(file.st_mode))) return OUTSIDE;
  struct known *slot = &slots[fd % SLOTS];
  if (slot->inode != file.st_ino || memcmp(&slot->changed, &file.st_ctim, sizeof file.st_ctim) != 0)
    *slot = (struct known){file.st_ino, file.st_ctim, look_up(fd)};
  return slot->place;
}

static void visit(int fd, enum call call) {
  if (prefix == NULL || (call == WRITE && (fcntl(fd, F_GETFL) & O_DSYNC) == 0)) return;
  enum place place = place_of(fd);
  if (place == OUTSIDE) return;
  if (place == KEY_RUN && call == READ) __atomic_fetch_add(key_reads, 1, __ATOMIC_RELAXED);
  for (struct timespec left = delay; nanosleep(&left, &left) != 0 && errno == EINTR;) continue;
}

// Each of these functions takes a descriptor and at most four more integers or pointers.
#define WRAP(name, call) \
  static long (*real_##name)(long, long, long, long, long); \
  long wrap_##name(long, long, long, long, long) __asm__(#name); \
  long wrap_##name(long fd, long a, long b, long c, long d) { \
    visit(fd, call); \
    if (real_##name == NULL) real_##name = dlsym(RTLD_NEXT, #name); \
    return real_##name(fd, a, b, c, d); \
  }

WRAP(read, READ)
WRAP(readv, READ)
WRAP(pread, READ)
WRAP(pread64, READ)
WRAP(preadv, READ)
WRAP(preadv64, READ)
WRAP(__read_chk, READ)
WRAP(__pread_chk, READ)
WRAP(__pread64_chk, READ)
WRAP(write, WRITE)
WRAP(writev, WRITE)
WRAP(pwrite, WRITE)
WRAP(pwrite64, WRITE)
WRAP(pwritev, WRITE)
WRAP(pwritev64, WRITE)
WRAP(fsync, SYNC)
WRAP(fdatasync, SYNC)
