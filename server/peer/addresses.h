// The ways to one member: of its addresses one is used until it fails.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/http/client.h"
#include "server/peer/context.h"

namespace quorate::peer {

// Thread: that of its peer.
class Addresses {
 public:
  Addresses(const Context& context, const std::vector<std::string>& urls);

  void set(const std::vector<std::string>& urls);
  // Null when there is no usable address.
  [[nodiscard]] std::shared_ptr<http::Client> pick() const;
  // The next pick is another one, unless that has happened already.
  void failed(const std::shared_ptr<http::Client>& picked);

 private:
  const Context& context_;
  std::vector<std::string> urls_;
  // shared_ptr: whoever has picked one can tell later which it was.
  std::vector<std::shared_ptr<http::Client>> clients_;
  std::size_t picked_ = 0;
};

}  // namespace quorate::peer
