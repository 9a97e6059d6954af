// A disk in memory that can be slow: `disk FILE MS`. It mounts itself on FILE through FUSE (fuse(4)),
// for a loop device. From SIGUSR1 until SIGUSR2 each flush takes MS. A file system without a journal
// flushes once for each durable write, whatever program makes it.

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

// Only the pages that are written take memory.
#define DISK_BYTES (2ul << 30)
#define WRITE_BYTES_MAX (128 << 10)

static volatile sig_atomic_t is_slow;
static int fuse;
static struct {
  struct fuse_in_header header;
  union {
    struct fuse_read_in read;
    struct fuse_write_in write;
  };
  char bytes[WRITE_BYTES_MAX];
} request;

static void switched(int number) { is_slow = number == SIGUSR1; }

static void reply(int error, void *body, size_t size) {
  struct fuse_out_header header = {sizeof header + size, -error, request.header.unique};
  struct iovec parts[] = {{&header, sizeof header}, {body, size}};
  // ENOENT: the caller has given up.
  if (writev(fuse, parts, 2) < 0 && errno != ENOENT) err(1, "reply");
}

#define REPLY(type, ...) reply(0, &(struct type){__VA_ARGS__}, sizeof(struct type))

static void answer(char *disk, int flush_ms) {
  switch (request.header.opcode) {
  case FUSE_INIT:
    REPLY(fuse_init_out, .major = 7, .minor = 26, .flags = FUSE_BIG_WRITES, .max_write = WRITE_BYTES_MAX);
    break;
  case FUSE_GETATTR:
    REPLY(fuse_attr_out, .attr_valid = 3600, .attr = {.ino = 1, .size = DISK_BYTES, .mode = S_IFREG | 0600, .nlink = 1});
    break;
  case FUSE_OPEN:
    REPLY(fuse_open_out, .fh = 0);
    break;
  case FUSE_READ:
    if (request.read.offset + request.read.size > DISK_BYTES) reply(EIO, NULL, 0);
    else reply(0, disk + request.read.offset, request.read.size);
    break;
  case FUSE_WRITE:
    if (request.write.offset + request.write.size > DISK_BYTES) {
      reply(ENOSPC, NULL, 0);
      break;
    }
    memcpy(disk + request.write.offset, request.bytes, request.write.size);
    REPLY(fuse_write_out, .size = request.write.size);
    break;
  case FUSE_FSYNC:
    if (is_slow) usleep(flush_ms * 1000);
    reply(0, NULL, 0);
    break;
  case FUSE_FORGET:
  case FUSE_INTERRUPT:
    break;
  default:
    reply(ENOSYS, NULL, 0);
  }
}

int main(int count, char **args) {
  if (count != 3) errx(2, "usage: disk FILE MS");
  char options[80], *disk = calloc(1, DISK_BYTES);
  if (disk == NULL) err(1, "memory");
  if ((fuse = open("/dev/fuse", O_RDWR)) < 0) err(1, "/dev/fuse");
  snprintf(options, sizeof options, "fd=%d,rootmode=100000,user_id=0,group_id=0", fuse);
  if (mount("disk", args[1], "fuse", 0, options) < 0) err(1, "mount %s", args[1]);
  signal(SIGUSR1, switched);
  signal(SIGUSR2, switched);
  puts("ready");
  fflush(stdout);
  while (read(fuse, &request, sizeof request) > 0) answer(disk, atoi(args[2]));
  err(1, "/dev/fuse");
}
