/*
 * A library for LD_PRELOAD that records what a process has synced below one directory, and kills the process at a chosen sync.
 * The package io.millrace.clustertests.power describes the records. The environment has:
 *
 *   POWER_ROOT       the directory to watch, as a real path
 *   POWER_RECORDS    the directory for the records, which must not exist yet
 *   POWER_COUNTDOWN  a file that each sync shortens by one byte, if it exists; the sync that finds it empty kills the process
 *   POWER_IGNORED    a shell pattern for the paths whose syncs are not recorded
 *
 * A way to sync that this library does not know counts as no sync. That can fail a test, but cannot hide a loss.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <ftw.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { CHUNK_BYTES = 1 << 16, NAME_BYTES = 32, WALK_DESCRIPTORS = 16, BROKEN_STATUS = 99 };

static const char *root;
static const char *countdown;
static const char *ignored;
static int records = -1;
/* One sync is recorded at a time, so an older state never replaces a newer one. */
static pthread_mutex_t recording = PTHREAD_MUTEX_INITIALIZER;

static void require(bool holds, const char *what) {
    if (!holds) {
        perror(what);
        _exit(BROKEN_STATUS);
    }
}

static const char *variable(const char *name) {
    const char *value = getenv(name);
    require(value != NULL, name);
    return value;
}

/*
 * Gives the inode at a path an empty record if it has none, and puts the record's name into `name`. The inode then stays open until the
 * process ends, so that no later file gets its number. Returns false if the path is gone.
 */
static bool track(int directory, const char *path, struct stat *status, char name[static NAME_BYTES]) {
    int inode = openat(directory, path, O_PATH);
    if (inode < 0) {
        require(errno == ENOENT, path);
        return false;
    }
    require(fstat(inode, status) == 0, path);
    snprintf(name, NAME_BYTES, "%c%ju", S_ISDIR(status->st_mode) ? 'd' : 'f', (uintmax_t)status->st_ino);
    if (mknodat(records, name, S_IFREG | S_IRUSR | S_IWUSR, 0) != 0) {
        require(errno == EEXIST, name);
        close(inode);
    }
    return true;
}

/* Copies the chunks that have changed, from first to last. A kill in between leaves what an interrupted sync may leave. */
static void record_file(const char *path, const char *name) {
    static char current[CHUNK_BYTES];
    static char recorded[CHUNK_BYTES];
    int file = open(path, O_RDONLY);
    require(file >= 0, path);
    int record = openat(records, name, O_RDWR);
    require(record >= 0, name);
    off_t offset = 0;
    for (ssize_t size = CHUNK_BYTES; size == CHUNK_BYTES; offset += size) {
        size = pread(file, current, CHUNK_BYTES, offset);
        require(size >= 0, path);
        if (pread(record, recorded, (size_t)size, offset) != size || memcmp(current, recorded, (size_t)size) != 0) {
            require(pwrite(record, current, (size_t)size, offset) == size, name);
        }
    }
    require(ftruncate(record, offset) == 0, name);
    close(record);
    close(file);
}

/* Replaces the record in one step. Returns false, and changes nothing, if another thread has removed or renamed an entry meanwhile. */
static bool record_directory(const char *path, const char *name) {
    DIR *directory = opendir(path);
    require(directory != NULL, path);
    int record = openat(records, "unfinished", O_WRONLY | O_CREAT | O_TRUNC, S_IRUSR | S_IWUSR);
    require(record >= 0, name);
    bool is_whole = true;
    for (const struct dirent *entry; is_whole && (entry = readdir(directory)) != NULL;) {
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0) {
            struct stat status;
            char inode[NAME_BYTES];
            is_whole = track(dirfd(directory), entry->d_name, &status, inode);
            require(!is_whole || dprintf(record, "%s %s\n", inode, entry->d_name) > 0, name);
        }
    }
    close(record);
    closedir(directory);
    require(!is_whole || renameat(records, "unfinished", records, name) == 0, name);
    return is_whole;
}

static void record_path(const char *path) {
    struct stat status;
    char name[NAME_BYTES];
    require(track(AT_FDCWD, path, &status, name), path);
    if (S_ISDIR(status.st_mode)) {
        while (!record_directory(path, name)) {
        }
    } else {
        record_file(path, name);
    }
}

static void count_down(void) {
    struct stat status;
    if (stat(countdown, &status) != 0) {
        require(errno == ENOENT, countdown);
    } else if (status.st_size == 0) {
        raise(SIGKILL);
    } else {
        require(truncate(countdown, status.st_size - 1) == 0, countdown);
    }
}

static void record_sync(int descriptor) {
    char link[NAME_BYTES];
    char path[PATH_MAX] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    require(readlink(link, path, sizeof path - 1) > 0, link);
    size_t length = strlen(root);
    if (strncmp(path, root, length) == 0 && (path[length] == '/' || path[length] == '\0')) {
        pthread_mutex_lock(&recording);
        count_down();
        if (fnmatch(ignored, path, 0) != 0) {
            record_path(link);
        }
        pthread_mutex_unlock(&recording);
    }
}

static int after_sync(int descriptor, long result) {
    if (result == 0) {
        record_sync(descriptor);
    }
    return (int)result;
}

/* The flag O_SYNC includes the bit of O_DSYNC. */
static ssize_t after_write(int descriptor, long result) {
    int flags = result > 0 ? fcntl(descriptor, F_GETFL) : 0;
    if (flags > 0 && (flags & O_DSYNC) != 0) {
        record_sync(descriptor);
    }
    return result;
}

int fsync(int descriptor) {
    return after_sync(descriptor, syscall(SYS_fsync, descriptor));
}

int fdatasync(int descriptor) {
    return after_sync(descriptor, syscall(SYS_fdatasync, descriptor));
}

ssize_t write(int descriptor, const void *bytes, size_t size) {
    return after_write(descriptor, syscall(SYS_write, descriptor, bytes, size));
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t size, off64_t offset) {
    return after_write(descriptor, syscall(SYS_pwrite64, descriptor, bytes, size, offset));
}

static int record_found(const char *path, const struct stat *status, int kind) {
    (void)status;
    (void)kind;
    record_path(path);
    return 0;
}

/* What the first process finds is on the disk. A program that it starts finds the records, and adds to them. */
__attribute__((constructor)) static void start(void) {
    root = variable("POWER_ROOT");
    countdown = variable("POWER_COUNTDOWN");
    ignored = variable("POWER_IGNORED");
    const char *path = variable("POWER_RECORDS");
    bool is_first = mkdir(path, S_IRWXU) == 0;
    records = open(path, O_PATH | O_DIRECTORY);
    require(records >= 0, path);
    require(!is_first || ftw(root, record_found, WALK_DESCRIPTORS) == 0, root);
}
