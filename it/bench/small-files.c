/*
 * A libcephfs client for cephfs-against-ceph: small-files CONF SOCKET PHASE NUMBER FILES BYTES DIRECTORY...
 *
 * Works in the first directory, or lists all. Prints its CPU time after mounting, working and unmounting, and each time
 * waits for a line of input.
 */
#define _FILE_OFFSET_BITS 64
#include <cephfs/libcephfs.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define CHECK(call) check(call, #call)

static struct ceph_mount_info *fs;

static int check(int result, const char *call) {
    if (result < 0) {
        fprintf(stderr, "%s: %s\n", call, strerror(-result));
        _Exit(1);
    }
    return result;
}

static void report(int operations) {
    struct timespec used;
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
    printf("%f %d\n", used.tv_sec + used.tv_nsec * 1e-9, operations);
    fflush(stdout);
    if (getchar() == EOF) {
        _Exit(0);
    }
}

static int list(const char *path) {
    struct ceph_dir_result *directory;
    int entries = -2; /* "." and ".." do not count. */
    CHECK(ceph_opendir(fs, path, &directory));
    while (ceph_readdir(fs, directory)) {
        entries++;
    }
    CHECK(ceph_closedir(fs, directory));
    return entries;
}

/* Returns whether the operation has had the expected result. */
static int operate(const char *phase, const char *path, const char *data, int bytes) {
    if (!strcmp(phase, "create")) {
        int file = CHECK(ceph_open(fs, path, O_WRONLY | O_CREAT | O_TRUNC, 0644));
        int written = bytes ? CHECK(ceph_write(fs, file, data, bytes, 0)) : 0;
        CHECK(ceph_close(fs, file));
        return written == bytes;
    }
    if (!strcmp(phase, "stat")) {
        struct ceph_statx found;
        CHECK(ceph_statx(fs, path, &found, CEPH_STATX_BASIC_STATS, 0));
        return found.stx_size == (uint64_t) bytes;
    }
    return CHECK(ceph_unlink(fs, path)) == 0;
}

int main(int count, char **words) {
    const char *phase = words[3], *number = words[4], *directory = words[7];
    int files = atoi(words[5]), bytes = atoi(words[6]), isOwn = strcmp(directory, "/"), done = 0;
    char path[256], *data = memset(malloc(bytes + 1), 'x', bytes);
    CHECK(ceph_create(&fs, NULL));
    CHECK(ceph_conf_read_file(fs, words[1]));
    CHECK(ceph_conf_set(fs, "admin_socket", words[2]));
    CHECK(ceph_conf_set(fs, "log_file", "/dev/null"));
    CHECK(ceph_mount(fs, "/"));
    if (isOwn && !strcmp(phase, "create")) {
        CHECK(ceph_mkdir(fs, directory, 0755));
    }
    report(done);
    if (!strcmp(phase, "list")) {
        for (int i = 7; i < count; i++) {
            done += list(words[i]);
        }
    } else {
        for (int i = 0; i < files; i++) {
            snprintf(path, sizeof path, "%s/%s-%d", directory, number, i);
            done += operate(phase, path, data, bytes);
        }
        CHECK(ceph_sync_fs(fs));
    }
    report(done);
    if (isOwn && !strcmp(phase, "unlink")) {
        CHECK(ceph_rmdir(fs, directory));
    }
    CHECK(ceph_unmount(fs));
    report(done);
}
