// An Ethernet switch that delays frames. It needs no netem, which some kernels lack.
//
// The arguments are descriptors of TAP devices, one for each port. Each message on standard input
// has one byte for each port: the milliseconds for which the frames from that port wait.
#define _GNU_SOURCE
#include <net/ethernet.h>
#include <poll.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { kPortsMax = 16, kFrameBytesMax = 1 << 16 };

struct Frame {
  struct Frame* next;
  int64_t due;
  size_t size;
  uint8_t bytes[];
};

struct Port {
  int file;
  uint8_t address[ETH_ALEN];  // the sender of its latest frame
  struct Frame *first, *last;
};

static struct Port ports[kPortsMax];
static uint8_t delays[kPortsMax];
static int port_count;

static int64_t milliseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void receive(struct Port* port, int64_t due) {
  static uint8_t bytes[kFrameBytesMax];
  for (ssize_t size; (size = read(port->file, bytes, sizeof bytes)) >= ETH_HLEN;) {
    struct Frame* const frame = malloc(sizeof *frame + size);
    if (!frame) abort();
    *frame = (struct Frame){.due = due, .size = size};
    memcpy(frame->bytes, bytes, size);
    memcpy(port->address, bytes + ETH_ALEN, ETH_ALEN);
    *(port->first ? &port->last->next : &port->first) = frame;
    port->last = frame;
  }
}

static int is_for(const struct Frame* frame, const struct Port* port) {
  return memcmp(frame->bytes, port->address, ETH_ALEN) == 0;
}

// A frame for an unknown address goes to all other ports.
static void forward_first(struct Port* from) {
  struct Frame* const frame = from->first;
  int is_known = 0;
  for (int at = 0; at < port_count; ++at) is_known |= is_for(frame, &ports[at]);
  for (struct Port* to = ports; to < ports + port_count; ++to) {
    if (to == from || (is_known && !is_for(frame, to))) continue;
    (void)!write(to->file, frame->bytes, frame->size);  // a network may lose frames
  }
  from->first = frame->next;
  free(frame);
}

// Returns the milliseconds until the next frame is due, or -1.
static int forward_due(void) {
  const int64_t now = milliseconds();
  int wait = -1;
  for (struct Port* port = ports; port < ports + port_count; ++port) {
    while (port->first && port->first->due <= now) forward_first(port);
    if (port->first && (wait < 0 || port->first->due - now < wait)) wait = port->first->due - now;
  }
  return wait;
}

int main(int count, char** words) {
  struct pollfd files[kPortsMax + 1];
  port_count = count - 1;
  if (port_count > kPortsMax) return 2;
  for (int at = 0; at < port_count; ++at) {
    ports[at].file = atoi(words[at + 1]);
    files[at] = (struct pollfd){.fd = ports[at].file, .events = POLLIN};
  }
  files[port_count] = (struct pollfd){.fd = STDIN_FILENO, .events = POLLIN};
  for (;;) {
    if (poll(files, port_count + 1, forward_due()) < 0) continue;
    if (files[port_count].revents && read(STDIN_FILENO, delays, port_count) <= 0) return 0;
    for (int at = 0; at < port_count; ++at) {
      if (files[at].revents & POLLERR) return 0;  // the machine is gone
      if (files[at].revents) receive(&ports[at], milliseconds() + delays[at]);
    }
  }
}
