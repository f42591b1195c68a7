#include "server/net/tls/address_check.h"

#include <map>

#include <doctest/doctest.h>

namespace quorate::net {
namespace {

using Records = std::map<std::string, std::vector<std::string>>;

Resolver::Lookup lookup_in(Records records) {
  return
      [records = std::move(records)](const std::string& what) -> Result<std::vector<std::string>> {
        const auto found = records.find(what);
        if (found == records.end())
          return Error{Code::unavailable, "lookup " + what + ": no such host"};
        return found->second;
      };
}

Status checked_address(const quorate::tls::CertificateNames& names, std::string_view remote) {
  const Resolver resolver{
      lookup_in({{"10.0.0.1", {"M1.Pods.Cluster.test."}}, {"10.0.0.3", {"first.test"}}}),
      lookup_in({{"m2.test", {"10.0.0.9", "10.0.0.2"}}, {"*.cluster.test", {"10.0.0.2"}}}),
      lookup_in({{"10.0.0.3", {"first.test", "second.test"}}})};
  const auto result = check_address_at_once(names, remote);
  return result ? *result : check_address_by_lookup(names, remote, resolver);
}

bool fits_by_name(std::vector<std::string> dns_names, std::string_view remote) {
  return checked_address({.dns_names = std::move(dns_names)}, remote).has_value();
}

TEST_CASE("a certificate fits its own IP addresses without a lookup, and no others") {
  const quorate::tls::CertificateNames names{.ip_addresses = {"10.0.0.1", "fe80::1"}};
  CHECK(check_address_at_once(names, "10.0.0.1:5")->has_value());
  CHECK(check_address_at_once(names, "[fe80::1%eth0]:5")->has_value());
  CHECK(check_address_at_once(names, "10.0.0.11:5")->has_error());
}

TEST_CASE("a certificate without SANs fits everywhere, and all fit a unix socket") {
  CHECK(checked_address({.common_name = "m1"}, "10.0.0.1:5").has_value());
  CHECK(checked_address({.ip_addresses = {"10.0.0.1"}}, "@").has_value());
}

TEST_CASE("a DNS name fits by a reverse lookup or by a forward lookup") {
  CHECK(fits_by_name({"m1.pods.cluster.test"}, "10.0.0.1:5"));
  CHECK(fits_by_name({"unknown.test", "m2.test"}, "10.0.0.2:5"));
  CHECK(fits_by_name({"second.test"}, "10.0.0.3:5"));
  CHECK_FALSE(fits_by_name({"m2.test"}, "10.0.0.1:5"));
  CHECK(checked_address({"", {"m2.test"}, {"10.0.0.7"}}, "10.0.0.2:5").has_value());
}

TEST_CASE("a wildcard fits all names below it, by a reverse lookup only") {
  CHECK(fits_by_name({"*.pods.cluster.test"}, "10.0.0.1:5"));
  CHECK(fits_by_name({"*.cluster.test"}, "10.0.0.1:5"));
  CHECK_FALSE(fits_by_name({"*.luster.test"}, "10.0.0.1:5"));
  CHECK_FALSE(fits_by_name({"*.first.test"}, "10.0.0.3:5"));
  CHECK_FALSE(fits_by_name({"*.cluster.test"}, "10.0.0.2:5"));
}

TEST_CASE("the refusal has the address, the names, the failed lookup and the flag") {
  const std::string refusal =
      checked_address({.dns_names = {"a.test"}}, "10.0.0.1:5").error().message;
  for (const char* part : {"\"10.0.0.1\" does not match any of DNSNames [\"a.test\"]",
                           "lookup a.test: no such host", "--peer-skip-client-san-verification"}) {
    CHECK_MESSAGE(refusal.find(part) != std::string::npos, refusal);
  }
}

}  // namespace
}  // namespace quorate::net
