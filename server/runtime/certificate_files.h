// The files with the certificates that a member shows or trusts, and when these certificates end.
#pragma once

#include <string>
#include <vector>

#include "common/log/log.h"
#include "server/config/config.h"
#include "server/net/tls/validity.h"
#include "server/runtime/listening.h"

namespace quorate {

struct CertificateFile {
  std::string purpose;  // "client", "peer", "client authority" or "peer authority"
  std::string path;
  std::string text{};
  std::vector<net::Validity> content{};  // the one that ends first comes first

  // Waits for the disk. Like the server, keeps the last content while the file cannot be used.
  void read();
};

// Reads the files.
[[nodiscard]] std::vector<CertificateFile> certificate_files(const config::Config& config,
                                                             const Listeners& listeners);

// Warns and returns true if this machine could not join again after the loss of its disk, because
// it lacks the members' CA. Its own certificate stands for those of the others. Reads the files.
[[nodiscard]] bool warn_of_missing_join_ca(const config::Config& config, const Listeners& listeners,
                                           const Log& log);

}  // namespace quorate
