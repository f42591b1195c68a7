#include "server/net/tls/validity.h"

#include <algorithm>
#include <ctime>
#include <memory>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

namespace quorate::net {
namespace {

using MemoryBio = std::unique_ptr<BIO, decltype(&BIO_free)>;

// XN_FLAG_RFC2253 escapes control characters and all bytes beyond ASCII.
std::string subject_text(const X509& certificate) {
  const MemoryBio out{BIO_new(BIO_s_mem()), BIO_free};
  const X509_NAME* const name = X509_get_subject_name(&certificate);
  if (out == nullptr || X509_NAME_print_ex(out.get(), name, 0, XN_FLAG_RFC2253) <= 0) return {};
  std::string text(BIO_ctrl_pending(out.get()), '\0');
  if (BIO_read(out.get(), text.data(), static_cast<int>(text.size())) <= 0) return {};
  return text;
}

}  // namespace

std::vector<Validity> validities_in(const std::string& text) {
  const MemoryBio in{BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), BIO_free};
  if (in == nullptr) return {};
  // By default OpenSSL would ask for a password on the terminal.
  pem_password_cb* const refuse_password = [](char*, int, int, void*) { return -1; };
  std::vector<Validity> all;
  using Owned = std::unique_ptr<X509, decltype(&X509_free)>;
  while (const Owned next{PEM_read_bio_X509_AUX(in.get(), nullptr, refuse_password, nullptr),
                          X509_free}) {
    std::tm begin{};
    std::tm end{};
    if (ASN1_TIME_to_tm(X509_get0_notBefore(next.get()), &begin) != 1) continue;
    if (ASN1_TIME_to_tm(X509_get0_notAfter(next.get()), &end) != 1) continue;
    all.push_back({subject_text(*next), ::timegm(&begin), ::timegm(&end)});
  }
  if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE) all.clear();
  ERR_clear_error();
  std::ranges::stable_sort(all, {}, &Validity::not_after);
  return all;
}

}  // namespace quorate::net
