#include "ctl/v3/members/contacts.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/client/errors.h"
#include "ctl/v3/client/http_get.h"
#include "proto/inspect.pb.h"

namespace quorate::ctl::v3 {
namespace {

constexpr std::uint64_t kUnreachableMs = 5000;

bool lacks_login(const std::string& error) {
  return mentions(error, client::kUserEmpty);
}

// etcd has no Overview, but its metrics have a gauge for each peer that it has ever been connected
// to. A page without any such gauge proves nothing.
bool shows_disconnected(const std::string& metrics, std::uint64_t leader, std::uint64_t member) {
  const std::string any = fmt::format("\netcd_network_active_peers{{Local=\"{:x}\",", leader);
  const std::string own = fmt::format("{}Remote=\"{:x}\"}} ", any, member);
  return client::contains(metrics, any) &&
         (!client::contains(metrics, own) || client::contains(metrics, own + "0\n"));
}

}  // namespace

Outcome<pb::MemberListResponse> Contacts::look() {
  errors_.clear();
  for (const std::string& endpoint : endpoints_) ask_status(endpoint);
  if (best() == nullptr) ask_through_read_replica();
  if (!stray_.empty()) {
    return Failure{
        kExitError,
        fmt::format("the endpoints belong to separate clusters: {} is not in cluster {:x}", stray_,
                    cluster_),
        "List only members of the target cluster in --endpoints.\n"};
  }
  const Contact* const voter = best();
  if (voter == nullptr) {
    if (std::ranges::any_of(errors_, lacks_login)) {
      return Failure{kExitError, "authentication is enabled: log in as root with --user"};
    }
    if (!contacts_.empty()) errors_.emplace_back("`quoratectl status` shows what is missing");
    return Failure{kExitError,
                   fmt::format("no voter with a leader responds; {}", fmt::join(errors_, "; "))};
  }
  pb::MemberListRequest request;
  request.set_linearizable(true);
  auto list = voter->client->call(rpc::kMemberList, request, context_.deadline());
  if (!list) return Failure{kExitError, reason_of(list.error())};
  for (const pb::Member& member : list->members()) {
    ask_advertised(member);
    if (find(member.id()) != nullptr) continue;
    if (const auto checked = check_withheld(member); !checked) return checked.error();
  }
  return std::move(*list);
}

void Contacts::ask_advertised(const pb::Member& member) {
  for (const std::string& url : member.clienturls()) {
    if (find(member.id()) != nullptr || std::ranges::count(endpoints_, url) > 0) continue;
    if (config_.login.is_withheld_from(url)) continue;
    endpoints_.push_back(url);
    ask_status(url);
  }
}

// A read replica tells where the voters are. Other learners refuse the call.
void Contacts::ask_through_read_replica() {
  for (const auto& [endpoint, contact] : contacts_) {
    if (!contact.status.islearner()) continue;
    const auto list = contact.client->call(rpc::kMemberList, {}, soon());
    if (!list) continue;
    for (const pb::Member& member : list->members()) ask_advertised(member);
    return;
  }
}

// A member that runs must not count as unreachable only because its URL may not get the login.
Outcome<> Contacts::check_withheld(const pb::Member& member) {
  for (const std::string& url : member.clienturls()) {
    if (!config_.login.is_withheld_from(url)) continue;
    const auto client = Client::make_quiet(context_.loop(), config_.for_member(url));
    if (!client) return client.error();
    const auto status = status_of(**client);
    const bool may_be_member =
        status ? status->header().member_id() == member.id() : lacks_login(status.error().message);
    if (may_be_member) return Failure{kExitError, withheld_login_text(url)};
  }
  return {};
}

bool Contacts::is_unreachable(std::uint64_t member) const {
  const std::uint64_t leader = best()->status.leader();
  if (find(member) != nullptr || find(leader) == nullptr) return false;
  Client& asked = *find(leader)->client;
  const auto overview = asked.call(rpc::kOverview, {}, soon());
  if (!overview) {
    if (overview.error().code != Code::unimplemented) return false;
    const auto metrics = http_get(context_.loop(), asked.config(), asked.config().endpoints[0],
                                  "/metrics", config_.dial_timeout);
    return metrics && shows_disconnected(*metrics, leader, member);
  }
  if (overview->leader() != leader) return false;
  for (const quoratepb::MemberView& view : overview->members()) {
    if (view.id() != member) continue;
    return view.silence_known() && view.silent_ms() >= kUnreachableMs;
  }
  return false;
}

std::chrono::seconds Contacts::uptime_of(std::uint64_t member) const {
  const Contact* const contact = find(member);
  if (contact == nullptr) return {};
  const auto overview = contact->client->call(rpc::kOverview, {}, soon());
  return std::chrono::seconds{overview ? overview->uptime_seconds() : 0};
}

bool Contacts::is_read_replica(std::uint64_t member) const {
  const auto overview = best()->client->call(rpc::kOverview, {}, soon());
  return overview && std::ranges::any_of(overview->members(), [&](const auto& view) {
           return view.id() == member && view.read_replica();
         });
}

std::string Contacts::cluster_token() const {
  quoratepb::OverviewRequest request;
  request.set_settings(true);
  const auto overview = best()->client->call(rpc::kOverview, request, soon());
  return overview ? overview->cluster_token() : std::string{};
}

Deadline Contacts::soon() const {
  return std::chrono::steady_clock::now() + config_.dial_timeout;
}

Result<pb::StatusResponse> Contacts::status_of(Client& client) const {
  return client.call(rpc::kStatus, {}, soon());
}

// A client that has failed is dropped, so that the next look dials at once.
void Contacts::ask_status(const std::string& endpoint) {
  auto known = contacts_.extract(endpoint);
  std::unique_ptr<Client> client = known.empty() ? nullptr : std::move(known.mapped().client);
  const auto fail = [&](const std::string& why) { errors_.push_back(endpoint + ": " + why); };
  if (client == nullptr) {
    auto made = Client::make_quiet(context_.loop(), config_.for_member(endpoint));
    if (!made) return fail(made.error().text);
    client = std::move(*made);
  }
  auto status = status_of(*client);
  if (!status) return fail(reason_of(status.error()));
  if (cluster_ == 0) cluster_ = status->header().cluster_id();
  // A member may advertise "localhost", which is another server on this machine.
  if (status->header().cluster_id() != cluster_) {
    if (std::ranges::count(config_.endpoints, endpoint) > 0) stray_ = endpoint;
    return fail("it belongs to another cluster");
  }
  contacts_.emplace(endpoint, Contact{std::move(client), std::move(*status)});
}

const Contacts::Contact* Contacts::find(std::uint64_t member) const {
  for (const auto& [endpoint, contact] : contacts_) {
    if (contact.status.header().member_id() == member) return &contact;
  }
  return nullptr;
}

// A deposed leader may not know it yet, so the term decides first.
const Contacts::Contact* Contacts::best() const {
  const auto rank = [](const pb::StatusResponse& status) {
    return std::pair{status.raftterm(), status.leader() == status.header().member_id()};
  };
  const Contact* found = nullptr;
  for (const auto& [endpoint, contact] : contacts_) {
    if (contact.status.islearner() || contact.status.leader() == 0) continue;
    if (found == nullptr || rank(contact.status) > rank(found->status)) found = &contact;
  }
  return found;
}

}  // namespace quorate::ctl::v3
