#include "server/bootstrap/takeover_check.h"

#include <algorithm>
#include <stdexcept>
#include <string>

#include "common/boltfile/cursor.h"
#include "common/fs/pem_file.h"
#include "common/tls/handshake.h"
#include "common/tls/revocation.h"
#include "common/tls/strength.h"
#include "server/datadir/etcd/database.h"
#include "server/datadir/etcd/take_over.h"
#include "server/net/tls/client_rules.h"
#include "server/runtime/part_settings.h"

namespace quorate {
namespace {

// False also if the database cannot be read; the takeover then says why.
bool has_other_members(const datadir::Layout& place) {
  const auto database = datadir::etcd::Database::open(place.etcd_backend);
  if (!database) return false;
  const auto members = database->file.bucket("members");
  if (!members || !*members) return false;
  boltfile::Cursor cursor = (*members)->cursor();
  const auto has_next = [&] {
    const auto next = cursor.next();
    return next && next->has_value();
  };
  return has_next() && has_next();
}

class TakeoverCheck {
 public:
  // The arguments must outlive this check.
  TakeoverCheck(const config::Config& config, const Log& log) : config_{config}, log_{log} {}

  // Holds this member's certificates against its own settings, as the others will hold theirs.
  void check_peer_certificates() const {
    const config::TlsConfig& own = config_.peer_tls;
    if (!own.has_certificate()) return;
    std::vector<tls::Verification> results;
    for (const Url& url : config_.cluster.advertise_peer_urls) {
      if (!url.is_tls() || url.is_unix()) continue;
      results.push_back(
          preview(own.cert_file, own.key_file, {tls::Role::server, std::string{url.host_name()}}));
    }
    if (results.empty()) return;
    // One URL that works is enough.
    const auto works = [](const auto& each) { return !each.rejection || each.lacks_ca(); };
    const auto good = std::ranges::find_if(results, works);
    report("when they dial this member", good == results.end() ? results.front() : *good);

    const bool has_second = !own.client_cert_file.empty();
    const tls::Verification dialling =
        preview(has_second ? own.client_cert_file : own.cert_file,
                has_second ? own.client_key_file : own.key_file, {tls::Role::client});
    if (!own.client_cert_auth && own.trusted_ca_file.empty()) return;
    report("when this member dials them", dialling);
    // Each member may allow only the others' names.
    tls::Verification named{dialling.presented};
    net::CertificateCheck{{{}, own.allowed_cns, own.allowed_hostnames}}.review_client(named);
    if (named.rejection) warn("this member's peer certificate: " + named.rejection->reason);
  }

  // The clients' certificates are not here, but their CAs are. A file may hold a bad
  // CA that nobody uses. That is unlikely if it is the only kind, or has signed the
  // server's.
  void check_client_cas() const {
    const config::TlsConfig& own = config_.client_tls;
    const bool has_tls = std::ranges::any_of(config_.listen.client_side_urls(), &Url::is_tls);
    if (!has_tls || own.trusted_ca_file.empty()) return;
    const tls::Chain trusted = certificates_in(own.trusted_ca_file);
    const tls::Chain shown = own.has_certificate() ? certificates_in(own.cert_file) : tls::Chain{};
    net::CertificateCheck rules{{own.crl_file, {}, {}}};
    (void)rules.renew();  // the listener has read the list
    const auto fault_of = [list = rules.list()](const tls::Certificate& ca) -> std::string {
      if (const auto weakness = tls::check_key_strength(ca)) return weakness->reason;
      if (list == nullptr || !list->revokes(ca)) return {};
      return "certificate \"" + ca.subject() + "\" is revoked";
    };
    const bool are_all_refused =
        std::ranges::none_of(trusted, [&](const auto& each) { return fault_of(each).empty(); });
    for (const tls::Certificate& ca : trusted) {
      if (fault_of(ca).empty()) continue;
      const std::string fault = "Quorate would reject the clients of a CA in " +
                                own.trusted_ca_file + ": " + fault_of(ca);
      const auto is_its_own = [&](const auto& each) { return each.is_signed_by(ca); };
      if (are_all_refused || std::ranges::any_of(shown, is_its_own)) refuse(fault);
      warn(fault);
    }
  }

 private:
  [[noreturn]] static void refuse(const std::string& fault) {
    throw std::runtime_error{fault +
                             ". Nothing was converted, so etcd can start again. Fix the "
                             "certificates of all members under etcd, and then migrate"};
  }

  void warn(const std::string& fault) const {
    log_.warn("a certificate may be rejected after the migration from etcd", {{"error", fault}});
  }

  template <class T>
  static T or_refuse(Result<T> result) {
    if (!result) refuse(result.error().message);
    return std::move(*result);
  }

  static tls::Chain certificates_in(const std::string& file) {
    return or_refuse(tls::parse_certificates(or_refuse(read_pem_file(file))));
  }

  [[nodiscard]] tls::Verification preview(const std::string& cert_file, const std::string& key_file,
                                          const tls::Purpose& purpose) const {
    tls::Verification result =
        tls::preview(or_refuse(tls::read_identity(cert_file, key_file)).chain,
                     or_refuse(tls::read_ca_bundle(config_.peer_tls.trusted_ca_file)), purpose);
    net::CertificateCheck rules{{config_.peer_tls.crl_file, {}, {}}};
    (void)rules.renew();  // an unreadable list refuses all certificates, and says so
    purpose.role == tls::Role::client ? rules.review_client(result) : rules.review_server(result);
    return result;
  }

  // Each member may trust only the others' CAs, so an unknown CA proves nothing.
  void report(const std::string& when, const tls::Verification& result) const {
    if (!result.rejection) return;
    const std::string fault = "Quorate members would reject the peer certificate " + when + ": " +
                              result.rejection->reason;
    if (!result.lacks_ca()) refuse(fault);
    warn(fault);
  }

  const config::Config& config_;
  const Log& log_;
};

}  // namespace

void check_certificates_before_takeover(const config::Config& config, const Log& log) {
  const datadir::Layout place = data_layout(config.member);
  if (!datadir::etcd::has_etcd_data(place)) return;
  const TakeoverCheck check{config, log};
  if (has_other_members(place)) check.check_peer_certificates();
  check.check_client_cas();
}

}  // namespace quorate
