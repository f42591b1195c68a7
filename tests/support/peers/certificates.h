// Certificates for tests, made anew each time.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace quorate::test {

// Files in PEM: a certificate and its key.
struct CertificateFiles {
  std::filesystem::path cert;
  std::filesystem::path key;
};

enum class KeyType : std::uint8_t { ec, rsa };
enum class Encoding : std::uint8_t { pem, der };

// A CA that signs certificates valid for 127.0.0.1, ::1, localhost and a name.
class Ca {
 public:
  // Files go into `dir`, which must exist.
  explicit Ca(std::filesystem::path dir, std::string name = "ca");
  // Makes an intermediate CA that `issuer` signs.
  Ca(const Ca& issuer, std::string name);

  [[nodiscard]] const std::filesystem::path& cert() const { return files_.cert; }
  // `common_name` is also the file's name and one of the DNS names.
  [[nodiscard]] CertificateFiles issue(const std::string& common_name,
                                       KeyType type = KeyType::ec) const;
  // Writes a CRL that holds only this certificate, and returns its path.
  [[nodiscard]] std::filesystem::path revoke(const CertificateFiles& files,
                                             Encoding encoding = Encoding::pem) const;

 private:
  std::filesystem::path dir_;
  CertificateFiles files_;
};

}  // namespace quorate::test
