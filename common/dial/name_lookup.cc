#include "common/dial/name_lookup.h"

#include <cctype>
#include <cerrno>
#include <netdb.h>
#include <utility>

#include "common/text/go_text.h"
#include "common/text/port_range.h"

namespace quorate::dial {
namespace {

Error lookup_error(const std::string& host, int reason) {
  std::string text = reason == EAI_SYSTEM ? go_errno(errno) : ::gai_strerror(reason);
  text[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(text[0])));
  return {Code::unavailable, "lookup " + host + ": " + text, ConnectFailure::lookup};
}

Result<Addresses> ask_system(const std::string& host, const std::string& port, int flags) {
  if (is_port_too_large(port)) {
    return Error{Code::unavailable, std::string{kPortIsTooLarge}, ConnectFailure::unreachable};
  }
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = flags;
  addrinfo* list = nullptr;
  const int reason = ::getaddrinfo(host.c_str(), port.c_str(), &hints, &list);
  if (reason != 0) return lookup_error(host, reason);
  Addresses addresses;
  for (const addrinfo* each = list; each != nullptr; each = each->ai_next) {
    addresses.emplace_back(each->ai_addr, each->ai_addrlen);
  }
  ::freeaddrinfo(list);
  return addresses;
}

}  // namespace

std::unique_ptr<NameLookup> look_up(EventLoop& loop, std::string host, std::string port,
                                    Callback<void(Result<Addresses>)> done) {
  return std::make_unique<NameLookup>(
      loop, [host = std::move(host), port = std::move(port)] { return ask_system(host, port, 0); },
      std::move(done));
}

Result<Addresses> parse_address(const std::string& host, const std::string& port) {
  return ask_system(host, port, AI_NUMERICHOST | AI_NUMERICSERV);
}

}  // namespace quorate::dial
