#include "ctl/offline/unpack.h"

#include <cerrno>
#include <poll.h>
#include <unistd.h>

#include "common/fs/read_buffer.h"
#include "common/pack/unpacker.h"
#include "common/text/go_text.h"

namespace quorate::ctl::offline {
namespace {

using pack::Sink;

constexpr std::size_t kUnpackBytes = 256 * 1024;

}  // namespace

Status unpack(Produce produce, const std::vector<pack::Identity>& identities, const Sink& sink) {
  pack::Unpacker unpacker{&identities, sink};
  const Status read = produce([&](std::string_view bytes) { return unpacker.add(bytes); });
  return read ? unpacker.finish() : read;
}

Status read_stream(int descriptor, const Sink& sink) {
  for (ReadBuffer buffer(kUnpackBytes);;) {
    const ssize_t got = ::read(descriptor, buffer.data(), buffer.size());
    if (got == 0) return {};
    if (got > 0) {
      if (Status taken = sink({buffer.data(), static_cast<std::size_t>(got)}); !taken) return taken;
    } else if (errno == EAGAIN) {
      pollfd readable{descriptor, POLLIN, 0};
      (void)::poll(&readable, 1, -1);
    } else if (errno != EINTR) {
      return Error{Code::unavailable, "read: " + go_errno(errno)};
    }
  }
}

}  // namespace quorate::ctl::offline
