// Requests to /v2/keys.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "ctl/v2/encoding.h"
#include "ctl/v2/node.h"
#include "ctl/v2/session.h"

namespace quorate::ctl::v2 {

struct KeyCall {
  std::string method;
  std::string key;
  FormFields query;
  std::optional<FormFields> form;  // of a PUT or POST
  bool is_wait = false;
  std::string_view advice{};  // ends the error if a member may have got the call, and fails it
};

// Fails with status 4: "Error:  100: Key not found (/nope) [1242]".
Outcome<KeyResponse> ask(Cluster& cluster, const KeyCall& call, Cluster::Instant until,
                         Cluster::Tries tries = Cluster::Tries::all_endpoints);

struct WatchPosition {
  std::uint64_t after = 0;   // an index; 0 = from now on
  bool is_accepted = false;  // a server has accepted a wait of this watch
};

// Waits without a time limit for the first change after `position`, and moves it to that change.
Outcome<KeyResponse> wait_for_change(Session& session, const std::string& key, bool is_recursive,
                                     WatchPosition& position);

}  // namespace quorate::ctl::v2
