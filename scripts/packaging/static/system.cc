// Linked into the static programs only. They run on any distribution, so they must not load its
// libraries, nor look for its files only where Debian keeps them.
#include <nss.h>
#include <unistd.h>

#include <openssl/crypto.h>

namespace {

// /etc/nsswitch.conf and openssl.cnf can name shared libraries, which a static program cannot load
// safely. So it reads neither file, and uses what is built into glibc and OpenSSL. Runs before
// Asio's constructors. OpenSSL need not free its tables at the exit either, which takes time.
__attribute__((constructor(101))) void use_only_built_in_modules() {
  ::__nss_configure_lookup("hosts", "files dns");
  ::__nss_configure_lookup("services", "files");
  ::OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, nullptr);
}

}  // namespace

// The linker's --wrap puts these two in the place of OpenSSL's functions. They say where the
// system's CAs are, unless SSL_CERT_FILE or SSL_CERT_DIR is set.
extern "C" const char* __wrap_X509_get_default_cert_file() {
  static constexpr const char* kBundles[] = {
      "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Alpine, Arch
      "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, RHEL
      "/etc/ssl/ca-bundle.pem",                             // SUSE
      "/etc/ssl/cert.pem",
  };
  for (const char* bundle : kBundles) {
    if (::access(bundle, R_OK) == 0) return bundle;
  }
  return kBundles[0];
}

extern "C" const char* __wrap_X509_get_default_cert_dir() {
  return "/etc/ssl/certs";
}
