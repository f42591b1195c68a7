// Watches the files of certificates, CAs, CRLs and token keys. It loads changed
// token keys, warns once of a file that cannot be used, and tells when a certificate ends.
//
// It compares contents and opens each path anew, so a swap of symbolic links counts as a change.
#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/sys/worker_thread.h"
#include "server/auth/tokens/token_options.h"
#include "server/net/tls/renewable_certificate.h"
#include "server/runtime/certificate_files.h"
#include "server/runtime/runtime.h"

namespace quorate {

// Thread: main for the public methods. Everything else belongs to the worker.
class CredentialMonitor {
 public:
  // The arguments must outlive this monitor.
  CredentialMonitor(Runtime& runtime, const Listeners& listeners);

  void tick();  // about once a second
  // Waits for the worker. Requires: no tick follows.
  void stop() { worker_.reset(); }

 private:
  struct KeyTexts {
    std::string secret;
    std::string shared;  // the public keys

    friend bool operator==(const KeyTexts&, const KeyTexts&) = default;
  };

  void look();
  [[nodiscard]] Status renew_peer_files();
  [[nodiscard]] Result<KeyTexts> read_token_keys() const;
  void look_at_token_keys();
  [[nodiscard]] Status load_token_keys(const KeyTexts& texts);
  // Logs when the status of these files differs from the last one.
  void report(const std::string& purpose, const Status& status);
  void tell_end(const CertificateFile& file);

  Runtime& runtime_;
  const Listeners& listeners_;
  std::vector<CertificateFile> certificates_;
  std::optional<net::RenewableCertificate> dials_with_;  // --peer-client-cert-file
  metrics::Family<metrics::Gauge>& ends_;
  std::map<std::string, std::string> errors_;  // by purpose
  struct Warning {
    std::int64_t not_after = 0;
    bool has_ended = false;
    std::int64_t time = 0;
  };
  std::map<std::string, Warning> warnings_;  // the last one, by purpose and path

  auth::TokenOptions token_options_;
  std::optional<KeyTexts> seen_keys_;    // at the last look
  std::optional<KeyTexts> tried_keys_;   // the last ones that were parsed
  std::optional<KeyTexts> loaded_keys_;  // the last ones that were good

  std::atomic<bool> is_looking_ = false;
  std::optional<WorkerThread> worker_;  // only if there are files
};

}  // namespace quorate
