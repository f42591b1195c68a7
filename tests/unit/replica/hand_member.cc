#include "tests/unit/replica/hand_member.h"

#include "server/replica/apply/conf_state_json.h"
#include "tests/unit/replica/founding.h"

namespace quorate::replica::testing {

std::string Response::error() const {
  if (!result) return "none yet";
  return result->has_value() ? "ok" : result->error().message;
}

namespace {

HandMember::Options alone() {
  HandMember::Options options;
  options.config.id = MemberId{1};
  options.config.name = "one";
  options.config.api_version = "3.5.0";
  options.config.raft.id = MemberId{1};
  return options;
}

}  // namespace

HandMember::HandMember() : HandMember{alone()} {}

HandMember::HandMember(const Options& with) : options{with} {
  write_bootstrap();
  start();
}

void HandMember::write_bootstrap() {
  std::vector<MemberId> initial_members;
  for (const std::uint64_t id : options.voters) initial_members.emplace_back(id);
  log.disk.write(founding_log(initial_members));
}

raft::Restored HandMember::restored() const {
  raft::ConfState conf;
  const auto stored = backend.buckets.find({Bucket::meta, "confState"});
  if (stored != backend.buckets.end()) conf = *parse_conf_state(stored->second);
  if (backend.applied == Index{}) {
    for (const std::uint64_t id : options.voters) conf.voters.emplace_back(id);
  }
  return log.disk.restored(backend.applied, conf);
}

void HandMember::start() {
  clock.advance(std::chrono::seconds{1});
  const Ports ports{log, backend, peers, tasks, tokens, auth::StoreWorld::hash_of, &backend};
  replica =
      std::make_unique<Replica>(options.config, ports, restored(), Rng{++starts_}, clock, Log{});
  ENSURE(replica->restore_state(backend.state()));
  is_ready = false;
  replica->start([this] { is_ready = true; });
  tick();  // makes raft hand out the entries known to be committed
}

void HandMember::restart() {
  log.crash();
  backend.crash();
  tasks.waiting.clear();
  peers.probes.clear();
  replica.reset();
  start();
}

void HandMember::run() {
  do {
    run_without_backend();
    tick();  // the tick hands rows to the backend
    while (!backend.writes.empty()) backend.write_one();
    while (!backend.reads.empty()) backend.read_one();
    flush();
  } while (!log.waiting.empty() || !tasks.waiting.empty() || !backend.writes.empty() ||
           !backend.reads.empty());
}

void HandMember::run_without_backend() {
  do {
    flush();
    while (!log.waiting.empty()) log.sync_one();
    while (!tasks.waiting.empty()) tasks.run_one();
    flush();
  } while (!log.waiting.empty() || !tasks.waiting.empty());
}

void HandMember::tick(int times) {
  for (int i = 0; i < times; ++i) {
    replica->tick();
    flush();
  }
}

ResponsePtr HandMember::propose(const auth::Identity& who, Request request, std::string_view wire) {
  auto response = std::make_shared<Response>();
  replica->proposer().propose(who, std::move(request), wire,
                              [response](const Command&, Result<Applied> result) {
                                ++response->times;
                                response->result.emplace(std::move(result));
                              });
  return response;
}

ResponsePtr HandMember::put(const etcdserverpb::PutRequest& request, const auth::Identity& who) {
  const std::string wire = request.SerializeAsString();
  PutView view;
  ENSURE(parse_put(wire, view));
  return propose(who, Request{view}, wire);
}

ResponsePtr HandMember::put(std::string_view key, std::string_view value) {
  etcdserverpb::PutRequest request;
  request.set_key(std::string{key});
  request.set_value(std::string{value});
  return put(request);
}

ResponsePtr HandMember::txn(const etcdserverpb::TxnRequest& request) {
  return propose({}, request);
}

ResponsePtr HandMember::compact(std::int64_t revision) {
  etcdserverpb::CompactionRequest request;
  request.set_revision(revision);
  return propose({}, request);
}

ResponsePtr HandMember::remove(std::string_view key) {
  etcdserverpb::DeleteRangeRequest request;
  request.set_key(std::string{key});
  return propose({}, request);
}

ResponsePtr HandMember::grant_lease(std::int64_t id, std::int64_t ttl) {
  etcdserverpb::LeaseGrantRequest request;
  request.set_id(id);
  request.set_ttl(ttl);
  return propose({}, request);
}

ResponsePtr HandMember::alarm(etcdserverpb::AlarmRequest::AlarmAction action,
                              etcdserverpb::AlarmType type, MemberId member) {
  etcdserverpb::AlarmRequest request;
  request.set_action(action);
  request.set_alarm(type);
  request.set_memberid(member.value());
  return propose({}, request);
}

ReadResponsePtr HandMember::confirm_read() {
  auto response = std::make_shared<ReadResponse>();
  replica->reads().confirm([response](const Status& status) {
    ++response->times;
    response->error = status ? "ok" : status.error().message;
  });
  return response;
}

std::string HandMember::read_all() {
  Consumer consumer;
  const auto read = replica->reads().make_range_read(everything(), consumer);
  read->start();
  while (consumer.end.empty()) {
    while (!backend.reads.empty()) backend.read_one();
    if (!tasks.waiting.empty()) tasks.run_one();
  }
  std::string all;
  for (const auto& value : consumer.values) all.append(all.empty() ? "" : " ").append(value);
  return all;
}

void Consumer::on_begin(Revision newest, Revision at) {
  begun = std::to_string(at.value()) + "/" + std::to_string(newest.value());
}

bool Consumer::on_rows(std::span<const mvcc::RowPtr> rows) {
  for (const auto& row : rows) {
    keys.emplace_back(row->key());
    values.push_back(std::string{row->key()} + "=" + std::string{row->value()} + "@" +
                     std::to_string(row->mod_revision().value()));
  }
  return is_greedy;
}

void Consumer::on_done(std::int64_t count, bool has_more) {
  end = std::to_string(count) + (has_more ? " more" : "");
}

void Consumer::on_failed(const Error& error) {
  end = error.message;
}

RangeQuery everything() {
  RangeQuery query;
  query.key = std::string(1, '\0');
  query.range_end = std::string(1, '\0');
  return query;
}

etcdserverpb::TxnRequest put_if_value(std::string_view key, std::string_view is,
                                      std::string_view then) {
  etcdserverpb::TxnRequest request;
  auto* compare = request.add_compare();
  compare->set_key(std::string{key});
  compare->set_target(etcdserverpb::Compare::VALUE);
  compare->set_result(etcdserverpb::Compare::EQUAL);
  compare->set_value(std::string{is});
  auto* put = request.add_success()->mutable_request_put();
  put->set_key(std::string{key});
  put->set_value(std::string{then});
  return request;
}

}  // namespace quorate::replica::testing
