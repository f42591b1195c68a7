#include "common/dial/tls.h"

#include <fstream>

#include <doctest/doctest.h>

#include "tests/unit/common/temp_dir.h"

using namespace quorate;

namespace {

// Made with `openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -days 36500`.
constexpr const char* kCertificate = R"(-----BEGIN CERTIFICATE-----
MIIBNDCB56ADAgECAhRVtZ+h0uQGq4eWHLKHRlZ9GnCPpTAFBgMrZXAwDzENMAsG
A1UEAwwEdGVzdDAgFw0yNjEyMTkxODAwMDhaGA8yMTI2MTEyNTE4MDAwOFowDzEN
MAsGA1UEAwwEdGVzdDAqMAUGAytlcAMhAMi+3AN+36Tn3cRHIDdDSd/NtYhyOYYp
DtqINJm6rJCao1MwUTAdBgNVHQ4EFgQU42MOYXif+rqGgMiGhWK4clk/wJQwHwYD
VR0jBBgwFoAU42MOYXif+rqGgMiGhWK4clk/wJQwDwYDVR0TAQH/BAUwAwEB/zAF
BgMrZXADQQBk0a2PRyRdouIkgUUk22zTzWm2P8ZjRx5EdZ+1HEGKTVcF/InPhMfO
kcyV1inWXpLJSxXpLF5/G7zFRnssuZMG
-----END CERTIFICATE-----
)";

struct File {
  const TempDir dir;
  const std::string path = dir.file("authority.pem");
  explicit File(const std::string& content) { std::ofstream{path, std::ios::binary} << content; }
};

std::string utf16(const std::string& text) {
  std::string out = "\xff\xfe";
  for (const char c : text) out += std::string{c, '\0'};
  return out;
}

bool is_trusted(const std::string& content) {
  const File file{content};
  dial::TlsSettings settings;
  settings.ca_file = file.path;
  return dial::make_tls_context(settings).has_value();
}

}  // namespace

TEST_CASE("certificates are read as editors save them") {
  const std::string text = kCertificate;
  CHECK(is_trusted(text));
  CHECK(is_trusted("\xef\xbb\xbf" + text));
  CHECK(is_trusted(utf16(text)));
  CHECK(is_trusted("Zertifikat f\xfcr uns\n" + text));  // a remark in Latin-1
  CHECK(!is_trusted("nothing of the kind"));
}

TEST_CASE("a context is made again only when its files change, and outlasts half of a renewal") {
  const File file{kCertificate};
  dial::TlsSettings settings;
  settings.ca_file = file.path;
  dial::RenewableTlsContext context{settings, [](auto&) { return Status{}; }};
  const dial::TlsContext first = context.newest().value();
  CHECK(context.newest().value() == first);
  std::ofstream{file.path} << "half of a certificate";
  CHECK(context.newest().value() == first);
  std::ofstream{file.path} << "Renewed\n" << kCertificate;
  CHECK(context.newest().value() != first);
}
