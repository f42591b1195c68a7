#include "tests/fuzz/lone_member.h"

#include <vector>

#include "common/ensure.h"
#include "server/auth/password/password_checker.h"
#include "server/auth/tokens/simple_tokens.h"
#include "server/membership/member_json.h"
#include "server/metrics/metrics.h"
#include "server/replica/replica.h"
#include "server/v2/handlers.h"
#include "server/v2/login.h"
#include "server/v3/application.h"
#include "server/v3/rpc/services.h"
#include "tests/fuzz/memory_connection.h"
#include "tests/fuzz/memory_ports.h"
#include "tests/unit/common/fake_clock.h"

namespace quorate::fuzz {
namespace {

replica::Config config() {
  replica::Config out;
  out.id = MemberId{1};
  out.cluster = ClusterId{2};
  out.name = "lone";
  out.api_version = "3.5.0";
  out.raft.id = out.id;
  return out;
}

raft::Restored restored() {
  raft::Restored out;
  out.conf.voters = {MemberId{1}};
  return out;
}

replica::Restored state() {
  replica::Restored out;
  membership::Member self;
  self.id = MemberId{1};
  out.buckets.push_back({replica::Bucket::members, "1", membership::to_json(self)});
  return out;
}

// Making these takes ten times as long as making the rest of a member. They outlive static members.
metrics::Metrics& shared_metrics() {
  static auto* const metrics = new metrics::Metrics{metrics::Detail::basic};
  return *metrics;
}

}  // namespace

struct LoneMember::Parts {
  Parts() {
    ENSURE(replica.restore_state(state()));
    replica.start([this] { is_ready = true; });
    while (!is_ready) turn();
    services.v2_users = {[this] { return v2::has_authentication(v2_context); },
                         [this](std::string login, std::string name, auto done) {
                           v2::check_root(v2_context, {login, name}, std::move(done));
                         }};
  }

  v3::HandlerSources pages() {
    return {
        .scrape = [](v3::ContentCoding, std::function<void(std::string)> done) { done("metrics"); },
        .health = metrics.server,
        .variables = [] { return "{}"; },
        .more =
            [this](const net::RequestHead& head, net::ExchangePtr exchange) {
              return v2::open_handler(v2_context, head, std::move(exchange));
            }};
  }

  void turn() {
    replica.tick();
    do {
      replica.flush();
      if (!is_worker_stalled) worker.run();
      loop.run();
      replica.flush();
    } while (!loop.is_idle() || (!is_worker_stalled && !worker.is_idle()));
  }

  sim::ManualExecutor loop;
  sim::ManualExecutor worker;  // hashes passwords
  bool is_worker_stalled = false;
  Ports ports{loop};
  bool is_ready = false;
  FakeClock clock;
  auth::SystemSecrets secrets;
  auth::SimpleTokens tokens{clock, secrets, std::chrono::seconds{300}};
  replica::Replica replica{
      config(), {ports, ports, ports, ports, tokens, {}}, restored(), Rng{1}, clock, Log{}};
  auth::PasswordChecker passwords{{.bcrypt_cost = 4}, secrets, worker, loop};
  metrics::Metrics& metrics = shared_metrics();
  v3::MethodTable methods{metrics.grpc};
  net::Limits limits;
  net::TimerWheel timers;
  http::ResponseBudget space{4 << 20, limits.response_timeout, timers};
  v3::Services services{replica, ports, passwords, space, {}};
  peer::Traffic traffic;
  v2::Context v2_context{replica, passwords, space, clock, traffic};
  v3::Application application{
      v3::GrpcContext{services, methods, metrics, 1 << 20, limits.body_timeout}, http::Policy{},
      pages()};
};

LoneMember::LoneMember() : parts_{std::make_unique<Parts>()} {}
LoneMember::~LoneMember() = default;

std::string LoneMember::serve(Protocol protocol, Reading reading, std::string_view bytes,
                              std::size_t chunk_bytes) {
  Parts& p = *parts_;
  MemoryConnection connection{protocol, reading,  p.application,
                              p.limits, p.timers, [&] { p.turn(); }};
  connection.send(bytes, chunk_bytes);
  // Long enough for every timeout except those for idle connections.
  p.timers.advance(p.limits.body_timeout / net::TimerWheel::kTick + 10);
  if (!connection.is_over()) connection.settle();
  connection.close();
  return connection.received();
}

void LoneMember::overload_password_checker() {
  parts_->is_worker_stalled = true;
  for (std::size_t i = 0; i < auth::PasswordChecker::Options{}.waiting_max; ++i) {
    parts_->passwords.hash("password", [](const Result<std::string>&) {});
  }
}

bool LoneMember::is_quiet() const {
  return parts_->space.account()->total() == 0 &&
         parts_->space.free_bytes() == parts_->space.bytes_max();
}

}  // namespace quorate::fuzz
