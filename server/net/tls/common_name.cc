#include "server/net/tls/common_name.h"

#include <arpa/inet.h>
#include <array>
#include <string_view>

#include <openssl/x509v3.h>

namespace quorate::net {
namespace {

std::string_view bytes_of(const ASN1_STRING* string) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(string)),
          static_cast<std::size_t>(ASN1_STRING_length(string))};
}

// An IPv4 address in IPv6 form is written as IPv4, as the addresses of connections are.
std::string address_text(std::string_view bytes) {
  constexpr std::string_view kMappedPrefix{"\0\0\0\0\0\0\0\0\0\0\xff\xff", 12};
  if (bytes.size() == 16 && bytes.starts_with(kMappedPrefix)) bytes.remove_prefix(12);
  if (bytes.size() != 4 && bytes.size() != 16) return "malformed";
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text.data(), text.size());
  return text.data();
}

}  // namespace

std::string common_name_of(X509* certificate) {
  std::array<char, 256> name{};
  const int size = X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName,
                                             name.data(), static_cast<int>(name.size()));
  return size > 0 ? std::string(name.data(), static_cast<std::size_t>(size)) : std::string{};
}

CertificateNames names_of(X509* certificate) {
  CertificateNames out{common_name_of(certificate)};
  auto* names = static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr));
  for (int i = 0; i < sk_GENERAL_NAME_num(names); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names, i);
    if (name->type == GEN_DNS) out.dns_names.emplace_back(bytes_of(name->d.dNSName));
    if (name->type == GEN_IPADD)
      out.ip_addresses.push_back(address_text(bytes_of(name->d.iPAddress)));
  }
  GENERAL_NAMES_free(names);
  return out;
}

}  // namespace quorate::net
