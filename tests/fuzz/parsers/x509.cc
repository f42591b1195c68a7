// Our rules for X.509. An input is a chain in DER that ends with the trusted certificate, and then
// CRLs. An input without such a chain is a PEM file or a name.
#include <algorithm>
#include <cstdio>
#include <sstream>

#include <openssl/x509.h>

#include "common/fs/pem_file.h"
#include "common/json/base64.h"
#include "common/tls/name_constraints.h"
#include "common/tls/name_syntax.h"
#include "common/tls/names.h"
#include "common/tls/owned.h"
#include "common/tls/revocation.h"
#include "common/tls/syntax.h"
#include "tests/fuzz/targets.h"
#include "tests/support/peers/command.h"

// Null without LeakSanitizer.
extern "C" [[gnu::weak]] void __lsan_disable();
extern "C" [[gnu::weak]] void __lsan_enable();

namespace quorate::fuzz {
namespace {

constexpr const char* kSeedHost = "etcd.prod.test";

tls::Chain take_chain(std::string_view& input) {
  for (tls::Chain chain;;) {
    const auto* const begin = reinterpret_cast<const unsigned char*>(input.data());
    const auto* end = begin;
    const tls::Owned<X509, X509_free> x509{d2i_X509(nullptr, &end, std::ssize(input))};
    if (!x509) return chain;
    input.remove_prefix(static_cast<std::size_t>(end - begin));
    chain.emplace_back(*x509);
  }
}

// OpenSSL 3.0 leaks the policy constraints of a certificate without valid policies, when it caches
// them. This fills the cache first, so that LeakSanitizer still reports all other leaks.
void cache_policies(const tls::Certificate& certificate) {
  if (__lsan_disable == nullptr) return;
  const tls::Chain path{certificate, certificate};  // OpenSSL skips the last one
  X509_POLICY_TREE* tree = nullptr;
  int is_explicit = 0;
  __lsan_disable();
  X509_policy_check(&tree, &is_explicit, tls::Stack{path}.get(), nullptr, 0);
  __lsan_enable();
  X509_policy_tree_free(tree);
}

tls::Verification checked_verification(const tls::Chain& chain, const tls::Purpose& purpose) {
  auto verified = tls::verify(chain, tls::CaBundle{{chain.back()}}, purpose);
  const tls::Chain& path = verified.path;
  ENSURE(path.empty() == verified.rejection.has_value());
  if (path.empty()) return verified;
  ENSURE(path.front() == chain.front());
  ENSURE(std::ranges::count(path, chain.back()) > 0);
  for (std::size_t i = 0; path[i] != chain.back(); ++i) {
    ENSURE(X509_verify(path[i].get(), X509_get0_pubkey(path[i + 1].get())) == 1);
  }
  return verified;
}

void check_x509(std::string_view input) {
  const tls::ErrorsForgotten forgotten;
  const tls::Chain chain = take_chain(input);
  const auto revoked = tls::RevocationList::parse(std::string{input});
  if (chain.empty()) {
    (void)tls::parse_certificates(tidy_pem(std::string{input}));
    (void)tls::parse_mailbox(input);
    (void)tls::uri_authority(input);
    return;
  }
  std::ranges::for_each(chain, cache_policies);
  const auto verified = checked_verification(chain, {tls::Role::server, kSeedHost});
  if (revoked && !verified.rejection) (void)revoked->find_revoked(verified, tls::Role::client);

  // Most changes break a signature. These calls reach the rules behind it.
  (void)checked_verification({chain.front()}, {tls::Role::client}).has_host(kSeedHost);
  (void)tls::names_of(chain.front());
  (void)tls::check_limits(chain, tls::Role::client);
  (void)tls::check_constrained_names(chain);
  (void)tls::do_constraints_allow(chain, kSeedHost);
  for (const tls::Certificate& each : chain) (void)tls::check_syntax(each);
}

}  // namespace

Target x509_target() {
  Target target{check_x509, {R"("a\"b"@prod.test)", "https://a:b@[::1]:1/%41?c#d"}};
  const std::string tests = PROJECT_ROOT "/tests";
  const auto made =
      test::run_command({"/usr/bin/env", "PYTHONPATH=" + tests + ':' + tests + "/system/security",
                         "/usr/bin/python3", "-B", tests + "/fuzz/parsers/x509_seeds.py"});
  std::fputs(made.err.c_str(), stderr);
  ENSURE(made.status == 0);
  std::istringstream lines{made.out};
  for (std::string line; lines >> line;)
    ENSURE(!json::decode_base64(line, target.seeds.emplace_back()));
  return target;
}

}  // namespace quorate::fuzz
