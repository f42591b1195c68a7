#include "common/sys/service_lookup.h"

#include <algorithm>
#include <arpa/nameser.h>
#include <array>
#include <netdb.h>
#include <resolv.h>

#include <fmt/format.h>

namespace quorate {
namespace {

constexpr std::size_t kResponseBytesMax = 65535;  // of a DNS message
constexpr int kFixedBytes = 6;                    // priority, weight and port before the name

Error lookup_error(const std::string& service, int reason) {
  const char* text = reason == TRY_AGAIN ? "server misbehaving" : "no such host";
  return {Code::unavailable, fmt::format("lookup {}: {}", service, text)};
}

// Appends the record's host, if the record is a well-formed SRV record.
void add_host(const ns_msg& message, const ns_rr& record, std::vector<ServiceHost>& hosts) {
  if (ns_rr_type(record) != ns_t_srv || ns_rr_rdlen(record) <= kFixedBytes) return;
  const unsigned char* data = ns_rr_rdata(record);
  std::array<char, NS_MAXDNAME> name{};
  const int size = ns_name_uncompress(ns_msg_base(message), ns_msg_end(message), data + kFixedBytes,
                                      name.data(), name.size());
  if (size < 0) return;
  hosts.push_back({ns_get16(data), ns_get16(data + 2), ns_get16(data + 4), name.data()});
}

}  // namespace

Result<std::vector<ServiceHost>> look_up_service(const std::string& service) {
  std::vector<unsigned char> response(kResponseBytesMax);
  const int size = ::res_search(service.c_str(), ns_c_in, ns_t_srv, response.data(),
                                static_cast<int>(response.size()));
  if (size < 0) return lookup_error(service, h_errno);
  ns_msg message;
  if (ns_initparse(response.data(), std::min(size, static_cast<int>(response.size())), &message) !=
      0) {
    return lookup_error(service, TRY_AGAIN);
  }
  std::vector<ServiceHost> hosts;
  for (int i = 0; i < ns_msg_count(message, ns_s_an); ++i) {
    ns_rr record;
    if (ns_parserr(&message, ns_s_an, i, &record) == 0) add_host(message, record, hosts);
  }
  std::stable_sort(hosts.begin(), hosts.end(), [](const ServiceHost& a, const ServiceHost& b) {
    return a.priority != b.priority ? a.priority < b.priority : a.weight > b.weight;
  });
  return hosts;
}

}  // namespace quorate
