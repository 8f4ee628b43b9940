/* Numbers the calls that change a file below the working directory, and interrupts one of them. Load it with LD_PRELOAD.
 *
 * INTERRUPT_LOG names a file that gets a line for each such call. INTERRUPT_AT is the number of the call to interrupt.
 * INTERRUPT_BY is `kill`, or `full` for a disk that stays full from that call on. An interrupted write writes half its bytes.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define REAL(name) ((__typeof__(&name))dlsym(RTLD_NEXT, #name))

static atomic_int calls;

static int is_watched(const char *path) {
    char folder[PATH_MAX];
    return path[0] != '/' || (getcwd(folder, sizeof folder) && strncmp(path, folder, strlen(folder)) == 0);
}

static int is_watched_file(int file) {
    char link[64], path[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return readlink(link, path, sizeof path - 1) > 0 && path[0] == '/' && is_watched(path);
}

/* Counts a call. Returns a negative number before the interrupted call, 0 for that call, and a positive one after it. */
static int position(const char *name) {
    int log = syscall(SYS_openat, AT_FDCWD, getenv("INTERRUPT_LOG"), O_WRONLY | O_APPEND | O_CREAT, 0600);
    char line[32];
    syscall(SYS_write, log, line, snprintf(line, sizeof line, "%s\n", name));
    close(log);
    return ++calls - atoi(getenv("INTERRUPT_AT"));
}

static int interrupt(void) {
    if (strcmp(getenv("INTERRUPT_BY"), "kill") == 0) kill(getpid(), SIGKILL);
    errno = ENOSPC;
    return -1;
}

#define OPEN(name)                                                                                      \
    int name(const char *path, int flags, ...) {                                                        \
        va_list rest;                                                                                   \
        va_start(rest, flags);                                                                          \
        mode_t mode = (flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(rest, mode_t) : 0; \
        va_end(rest);                                                                                   \
        int changes = (flags & O_TRUNC) || ((flags & O_CREAT) && access(path, F_OK) != 0);              \
        if (changes && is_watched(path) && position("open") >= 0) return interrupt();                   \
        return REAL(name)(path, flags, mode);                                                           \
    }
OPEN(open)
OPEN(open64)

ssize_t write(int file, const void *bytes, size_t count) {
    int at = is_watched_file(file) ? position("write") : -1;
    if (at == 0) REAL(write)(file, bytes, count / 2);
    return at >= 0 ? interrupt() : REAL(write)(file, bytes, count);
}

#define PWRITE(name)                                                         \
    ssize_t name(int file, const void *bytes, size_t count, off_t offset) {  \
        int at = is_watched_file(file) ? position("pwrite") : -1;            \
        if (at == 0) REAL(name)(file, bytes, count / 2, offset);             \
        return at >= 0 ? interrupt() : REAL(name)(file, bytes, count, offset); \
    }
PWRITE(pwrite)
PWRITE(pwrite64)

int fsync(int file) { return is_watched_file(file) && position("fsync") >= 0 ? interrupt() : 0; }

int mkdir(const char *path, mode_t mode) {
    return is_watched(path) && access(path, F_OK) != 0 && position("mkdir") >= 0 ? interrupt() : REAL(mkdir)(path, mode);
}

int rename(const char *from, const char *to) { return is_watched(to) && position("rename") >= 0 ? interrupt() : REAL(rename)(from, to); }

/* A removal needs no room, so it fails only as the interrupted call. */
int unlink(const char *path) { return is_watched(path) && position("unlink") == 0 ? interrupt() : REAL(unlink)(path); }

int rmdir(const char *path) { return is_watched(path) && position("rmdir") == 0 ? interrupt() : REAL(rmdir)(path); }
