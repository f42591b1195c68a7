// Random client requests that depend on each other.
#pragma once

#include <string>
#include <vector>

#include "common/rng.h"
#include "tests/unit/v2store/etcd_pair.h"

namespace quorate::v2store {

// Uses few keys, so that requests collide. Comparisons often match the current node.
class RandomRequests {
 public:
  RandomRequests(Rng rng, const Store& store) : rng_{rng}, store_{store} {}

  ClientRequest next() {
    ClientRequest request{.key = key()};
    const std::uint64_t kind = rng_.below(12);
    if (kind == 0) {
      request.method = "POST";
      maybe(request, "value", value(), 3, 4);
      maybe(request, "dir", "true", 1, 8);
      maybe(request, "ttl", "5000", 1, 4);
    } else if (kind <= 3) {
      request.method = "DELETE";
      maybe(request, "dir", "true", 1, 2);
      maybe(request, "recursive", "true", 1, 2);
      if (rng_.chance(1, 4)) compare(request);
    } else if (kind <= 5) {
      request.method = "GET";
      request.parameters = {{"quorum", "true"}, {"sorted", "true"}};
      maybe(request, "recursive", "true", 1, 2);
    } else {
      put(request);
    }
    return request;
  }
  std::string key() {
    static const std::vector<std::string> kParts{"a", "b", "_h", "a-b", "a b", "\xc3\xbc<&"};
    std::string key;
    for (std::uint64_t depth = rng_.below(16) == 0 ? 0 : 1 + rng_.below(3); depth > 0; --depth) {
      key += '/' + kParts[rng_.below(kParts.size())];
    }
    return key;
  }

 private:
  void put(ClientRequest& request) {
    request.method = "PUT";
    if (rng_.chance(1, 8)) {
      request.parameters = {{"refresh", "true"}, {"ttl", "4000"}};
    } else {
      maybe(request, "value", value(), 7, 8);
      maybe(request, "ttl", rng_.chance(1, 2) ? "1000" : "9000", 1, 4);
      maybe(request, "dir", "true", 1, 12);
    }
    maybe(request, "prevExist", rng_.chance(2, 3) ? "true" : "false", 1, 3);
    if (rng_.chance(1, 3)) compare(request);
  }
  void compare(ClientRequest& request) {
    const Node* node = store_.tree().find(std::string{kKeys} + request.key);
    const bool fits = node != nullptr && rng_.chance(3, 4);
    const std::string there{fits ? node->value.view() : "x"};
    if (!there.empty()) maybe(request, "prevValue", there, 2, 3);
    maybe(request, "prevIndex", fits ? std::to_string(node->modified.value()) : "7", 2, 3);
  }
  std::string value() {
    static const std::vector<std::string> kValues{
        "", "x", "y", "z", "\xff", "\n\t\x01\"\\", "\xe2\x80\xa8"};
    return kValues[rng_.below(kValues.size())];
  }
  void maybe(ClientRequest& request, const std::string& name, const std::string& text,
             std::uint64_t n, std::uint64_t of) {
    if (rng_.chance(n, of)) request.parameters.emplace_back(name, text);
  }

  Rng rng_;
  const Store& store_;
};

}  // namespace quorate::v2store
