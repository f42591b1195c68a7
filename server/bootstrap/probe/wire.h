// The probe's two routes and their JSON. Both are read with GET, need no login, and change
// nothing.
//
//   client port  /founding/address  {"process":"9f..","peerURL":"https://a:2380"}
//   peer port    /founding          {"process":"9f..","waiting":{..}} or {.., "running":{..}}
//
// The address is only a pointer. Everything that decides comes from the peer port, under peer TLS.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "server/bootstrap/decision/report.h"

namespace quorate::bootstrap {

inline constexpr std::string_view kAddressPath = "/founding/address";
inline constexpr std::string_view kReportPath = "/founding";

struct Address {
  ProcessId process;
  Url peer_url;
};

struct Report {
  ProcessId process;
  std::variant<Waiting, Running> state;
};

[[nodiscard]] std::string to_json(const Address& address);
[[nodiscard]] std::string to_json(const Report& report);
// These return nothing for a malformed text.
[[nodiscard]] std::optional<Address> parse_address(std::string_view text);
[[nodiscard]] std::optional<Report> parse_report(std::string_view text);

}  // namespace quorate::bootstrap
