// For a store whose keys have no leases.
#pragma once

#include <string_view>

#include "server/mvcc/store.h"

namespace quorate::mvcc {

class NoLeases final : public LeaseLookup {
 public:
  [[nodiscard]] bool exists(LeaseId /*lease*/) const override { return false; }
  void attach(LeaseId /*lease*/, std::string_view /*key*/) override {}
  void detach(std::string_view /*key*/) override {}
  [[nodiscard]] LeaseId lease_of(std::string_view /*key*/) const override { return {}; }
};

}  // namespace quorate::mvcc
