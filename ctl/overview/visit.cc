#include "ctl/overview/visit.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "common/client/errors.h"
#include "common/json/message_json.h"
#include "common/json/reader.h"
#include "common/tls/verify.h"
#include "ctl/overview/metrics_page.h"
#include "ctl/shell/text/go_number.h"
#include "ctl/v3/client/http_get.h"
#include "ctl/v3/next_step.h"

namespace quorate::ctl::overview {
namespace {

const client::CallOptions kFailingFast{.deadline = {}, .fails_fast = true};

// Notes the server's own certificate, also one that is refused.
dial::TlsHooks noting(std::optional<findings::Certificate>& noted) {
  return {.review = [&noted](const tls::Verification& server) {
    const tls::Certificate& own = server.presented.front();
    noted = findings::Certificate{"client", own.subject(), own.not_after()};
  }};
}

bool is_of_read_replica(const quoratepb::OverviewResponse& overview) {
  return std::ranges::any_of(overview.members(), [&](const quoratepb::MemberView& view) {
    return view.id() == overview.header().member_id() && view.read_replica();
  });
}

// A refusal of the user says nothing against the member.
bool is_members_fault(const Error& error) {
  return error.code == Code::deadline_exceeded || error.code == Code::unavailable ||
         error.code == Code::unknown;
}

}  // namespace

template <class Request, class Response>
void Visit::ask(rpc::Method<Request, Response> method, const Request& request,
                std::optional<Response>& response) {
  const auto take = [this, &response](Result<Response> result) {
    if (result) {
      response = std::move(*result);
      read_if_led();
      if (!std::is_same_v<Response, quoratepb::OverviewResponse>) return;
      ask_peers();
      ask_history();
    } else if (!std::is_same_v<Response, quoratepb::OverviewResponse>) {
      error_ = result.error();
      // The metrics alone may name a leader, although the member responds to no call.
      constexpr bool kIsStatus = std::is_same_v<Response, etcdserverpb::StatusResponse>;
      if (kIsStatus && is_members_fault(result.error())) serves = false;
    }
  };
  round_.call(client_->core(), method, request, take, kFailingFast);
}

Visit::Visit(std::unique_ptr<v3::Client> client, std::chrono::nanoseconds timeout, Detail detail)
    : client_{std::move(client)}, round_{client_->loop(), timeout} {
  const auto take_page = [this](Result<http::Response> page) {
    if (page) page_ = std::move(*page);
  };
  v3::ask_page(round_, client_->config(), endpoint(), "/metrics", take_page, noting(certificate));
  quoratepb::OverviewRequest request;
  request.set_settings(detail == Detail::report);
  ask(rpc::kOverview, request, overview);
  ask(rpc::kStatus, {}, status);
  ask(rpc::kMemberList, {}, list);
  if (detail != Detail::report) return;
  const auto take_variables = [this](Result<http::Response> page) {
    if (page) variables_ = std::move(page->body);
  };
  v3::ask_page(round_, client_->config(), endpoint(), "/debug/vars", take_variables);
}

// A peer may miss one poll because it is busy, so a fault counts only if a second poll finds it
// too.
void Visit::ask_peers() {
  const auto& members = overview->members();
  if (std::ranges::count(members, false, &quoratepb::MemberView::learner) < 2) return;
  quoratepb::OverviewRequest request;
  request.set_ask_members(true);
  const auto take = [this](Result<quoratepb::OverviewResponse> result) {
    if (!result) return;
    const bool is_first = !poll;
    poll = std::move(*result);
    const auto own = std::ranges::find(poll->members(), member_id(), &quoratepb::MemberView::id);
    if (!is_first || own == poll->members().end()) return;
    if (!own->cannot_dial().empty()) ask_peers();
  };
  round_.call(client_->core(), rpc::kOverview, request, take, kFailingFast);
}

// The oldest revision may have no time, as the empty store's. The next one then stands in for it.
void Visit::ask_history() {
  if (overview->leader() == 0) return;
  const std::int64_t oldest = std::max<std::int64_t>(overview->compact_revision(), 1);
  quoratepb::TimesRequest request;
  request.add_revisions(oldest);
  request.add_revisions(oldest + 1);
  const auto take = [this](const Result<quoratepb::TimesResponse>& result) {
    if (!result) return;
    for (const std::int64_t time : result->times()) {
      if (time != 0 && !history_since) history_since = time;
    }
  };
  round_.call(client_->core(), rpc::kTimes, request, take, kFailingFast);
}

// A member names its leader for a while after the quorum is gone. Only a read shows the truth.
void Visit::read_if_led() {
  if (!status || status->leader() == 0) return;
  if (status->islearner() && !(overview && is_of_read_replica(*overview))) return;
  if (std::exchange(has_read_, true)) return;
  etcdserverpb::RangeRequest request;
  request.set_key("health");
  request.set_count_only(true);
  const auto take = [this](const Result<etcdserverpb::RangeResponse>& read) {
    serves = read || !is_members_fault(read.error());
  };
  round_.call(client_->core(), rpc::kRange, request, take, kFailingFast);
}

std::string_view Visit::metrics() const {
  return page_.head.status == 200 ? std::string_view{page_.body} : std::string_view{};
}

std::uint64_t Visit::member_id() const {
  if (overview) return overview->header().member_id();
  if (status) return status->header().member_id();
  for (const Metric& metric : metrics_named(metrics(), "etcd_server_id")) {
    if (const auto id = parse_uint(metric.label("server_id"), 16)) return *id;
  }
  return 0;
}

bool Visit::is_waiting() const {
  return page_.body.starts_with(client::kNoMemberYet.words);
}

EndpointFacts Visit::facts() const {
  EndpointFacts told{.endpoint = endpoint(), .metrics = std::string{metrics()}};
  told.command_line = json::Value::parse(variables_)["cmdline"].texts();
  if (!told.command_line.empty()) told.command_line.erase(told.command_line.begin());
  const auto add = [&told](const char* method, const auto& response) {
    append_json(response, told.responses.emplace_back(method, "").second);
  };
  if (status) add("Status", *status);
  if (list) add("MemberList", *list);
  if (overview) {
    told.settings.assign(overview->settings().begin(), overview->settings().end());
    quoratepb::OverviewResponse rest = *overview;
    rest.clear_settings();  // the report hides more of them than the server has
    rest.clear_cluster_token();
    add("Overview", rest);
  }
  return told;
}

std::string Visit::error() const {
  if (is_waiting()) return "the machine is not a member yet";
  return v3::reason_of(error_.value_or(Error{Code::deadline_exceeded, ""}));
}

std::string Visit::error_advice() const {
  if (is_of_tls(connect_failure()) || connect_failure() == ConnectFailure::closed) {
    return "Check the scheme of the endpoint (http or https), and --cacert, --cert and --key. "
           "The server log may say why it rejects connections.";
  }
  const Code code = error_ ? error_->code : Code::deadline_exceeded;
  // A peer port responds with 404, which gRPC turns into this code.
  if (code == Code::unimplemented) return std::string{v3::kPeerPortAdvice};
  std::string advice = "Check that the server runs, and that --endpoints names it.";
  if (code != Code::deadline_exceeded) return advice;
  return advice +
         " A machine that waits with --join does not respond yet; its server log says why.";
}

}  // namespace quorate::ctl::overview
