// The names in a client certificate.
#pragma once

#include <string>
#include <vector>

struct x509_st;

namespace quorate::net {

// The common name in a certificate's subject; empty when it has none.
[[nodiscard]] std::string common_name_of(x509_st* certificate);

struct CertificateNames {
  std::string common_name{};
  // Subject alternative names (RFC 5280 §4.2.1.6).
  std::vector<std::string> dns_names{};
  std::vector<std::string> ip_addresses{};  // "10.0.0.1", "::1"
};
[[nodiscard]] CertificateNames names_of(x509_st* certificate);

}  // namespace quorate::net
