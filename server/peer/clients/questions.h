// Requests to one other member, each answered by itself.
#pragma once

#include <list>
#include <memory>

#include "server/peer/addresses.h"

namespace quorate::peer {

// Thread: that of its peer. Nobody is called back after its end.
class Questions {
 public:
  Questions(const Context& context, Addresses& addresses)
      : context_{context}, addresses_{addresses} {}

  // Without an address to ask, nobody calls back.
  void ask(http::Request request, const http::Fetch::Limits& limits,
           Callback<void(const Result<http::Response>&)> done);

 private:
  const Context& context_;
  Addresses& addresses_;
  std::list<std::unique_ptr<http::Fetch>> open_;
};

}  // namespace quorate::peer
