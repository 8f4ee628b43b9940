/* Preloaded into a process, this moves its wall clock by CLOCK_OFFSET seconds. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <time.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
    static int (*real)(clockid_t, struct timespec *);
    if (!real) real = dlsym(RTLD_NEXT, "clock_gettime");
    int status = real(clock, time);
    const char *offset = clock == CLOCK_REALTIME ? getenv("CLOCK_OFFSET") : NULL;
    if (status == 0 && offset) time->tv_sec += atol(offset);
    return status;
}
