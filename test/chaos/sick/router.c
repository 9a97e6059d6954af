// A network that delays and loses packets, also on a kernel without netem: `router HOSTS PORT`.
// It makes the TUN devices host1 to hostHOSTS. The last byte of an IPv4 address is the host's number.
// Packets from and to PORT are never disturbed, so that a test can watch a host that is cut off.
//
// Each four bytes on standard input set one direction of a link: from, to, delay in ms, loss in percent.

#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

#define HOSTS_MAX 8
#define WAITING_MAX 4096
#define MTU 1500

struct packet {
  long due_ms;
  int to, size;
  unsigned char bytes[MTU];
};

static int hosts, spared_port;
// Standard input, and then the hosts.
static struct pollfd inputs[HOSTS_MAX + 1] = {{0, POLLIN, 0}};
static struct link { int delay_ms, loss_percent; } links[HOSTS_MAX + 1][HOSTS_MAX + 1];
// All far links have the same delay, so one ring is in the order of time.
static struct packet waiting[WAITING_MAX];
static unsigned long head, tail;

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void deliver(const struct packet *packet) {
  if (write(inputs[packet->to].fd, packet->bytes, packet->size) < 0) warn("host%d", packet->to);
}

static void route(int from) {
  struct packet packet;
  const unsigned char *bytes = packet.bytes;
  if ((packet.size = read(inputs[from].fd, packet.bytes, MTU)) < 0) err(1, "host%d", from);
  // Only IPv4 without options (RFC 791), where the ports follow at byte 20.
  if (packet.size < 24 || bytes[0] != 0x45) return;
  packet.to = bytes[19];
  if (packet.to < 1 || packet.to > hosts) return;
  int is_spared = (bytes[20] << 8 | bytes[21]) == spared_port || (bytes[22] << 8 | bytes[23]) == spared_port;
  struct link link = is_spared ? (struct link){0, 0} : links[from][packet.to];
  if (random() % 100 < link.loss_percent) return;
  packet.due_ms = now_ms() + link.delay_ms;
  if (link.delay_ms == 0) deliver(&packet);
  else if (tail - head < WAITING_MAX) waiting[tail++ % WAITING_MAX] = packet;
}

// Returns the time until the next packet is due, or -1.
static int deliver_due(void) {
  for (; head < tail; head++) {
    long left_ms = waiting[head % WAITING_MAX].due_ms - now_ms();
    if (left_ms > 0) return left_ms;
    deliver(&waiting[head % WAITING_MAX]);
  }
  return -1;
}

int main(int count, char **args) {
  if (count != 3 || (hosts = atoi(args[1])) > HOSTS_MAX) errx(2, "usage: router HOSTS PORT");
  spared_port = atoi(args[2]);
  srandom(now_ms());
  for (int host = 1; host <= hosts; host++) {
    struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    snprintf(device.ifr_name, IFNAMSIZ, "host%d", host);
    inputs[host] = (struct pollfd){open("/dev/net/tun", O_RDWR), POLLIN, 0};
    if (inputs[host].fd < 0 || ioctl(inputs[host].fd, TUNSETIFF, &device) < 0) err(1, "/dev/net/tun");
  }
  puts("ready");
  fflush(stdout);
  while (poll(inputs, hosts + 1, deliver_due()) >= 0) {
    for (int host = 1; host <= hosts; host++)
      if (inputs[host].revents) route(host);
    if (!inputs[0].revents) continue;
    unsigned char rule[4];
    if (read(0, rule, sizeof rule) != sizeof rule) return 0;
    if (rule[0] > hosts || rule[1] > hosts) errx(2, "no such host");
    links[rule[0]][rule[1]] = (struct link){rule[2], rule[3]};
  }
  err(1, "poll");
}
