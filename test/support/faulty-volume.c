// Preloaded into a process, it makes the C library's calls for some paths hang, crawl or fail. As on a network volume,
// the calling thread blocks. The symbolic link $FAULTY_VOLUME holds "FAULT PID PATH_PREFIX", where PID 0 means all.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

// Returns whether the volume is full.
static int visit(const char *path) {
  for (;;) {
    char text[4096] = "", fault[16], prefix[4096];
    int pid;
    const char *link = getenv("FAULTY_VOLUME");
    if (link == NULL || readlink(link, text, sizeof text - 1) < 0) return 0;
    if (sscanf(text, "%15s %d %4095[^\n]", fault, &pid, prefix) != 3) return 0;
    if ((pid != 0 && pid != getpid()) || strncmp(path, prefix, strlen(prefix)) != 0) return 0;
    if (strcmp(fault, "full") == 0) return 1;
    usleep(500000);
    if (strcmp(fault, "slow") == 0) return 0;
  }
}

static int visit_fd(int fd) {
  char link[64], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return readlink(link, path, sizeof path - 1) > 0 && path[0] == '/' && visit(path);
}

// Each of these functions takes at most four integers or pointers.
#define WRAP(name, before) \
  static long (*real_##name)(long, long, long, long); \
  long wrap_##name(long, long, long, long) __asm__(#name); \
  long wrap_##name(long a, long b, long c, long d) { \
    before; \
    if (real_##name == NULL) real_##name = dlsym(RTLD_NEXT, #name); \
    return real_##name(a, b, c, d); \
  }
#define WRAP_PATH(name) WRAP(name, visit((const char *)a))
#define WRAP_WRITE(name) WRAP(name, if (visit_fd(a)) { errno = ENOSPC; return -1; })

WRAP_PATH(open)
WRAP_PATH(open64)
WRAP_PATH(access)
WRAP_PATH(mkdir)
WRAP_PATH(scandir64)
WRAP_WRITE(write)
WRAP_WRITE(writev)
WRAP_WRITE(pwrite64)
WRAP_WRITE(pwritev64)
WRAP(fdatasync, visit_fd(a))
// The lookup of this name never returns, and never reaches a resolver.
WRAP(getaddrinfo, while (a != 0 && strcmp((const char *)a, "hung.invalid") == 0) sleep(1))
