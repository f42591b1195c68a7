#include <algorithm>
#include <ostream>

#include "common/client/errors.h"
#include "ctl/shell/io/stop_signals.h"
#include "ctl/v3/client/key_range.h"
#include "ctl/v3/client/place.h"
#include "ctl/v3/client/watcher.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

// Follows an election and prints the leader and each change of leader.
class Observer {
 public:
  Observer(Context& context, Client& client, const std::string& name)
      : context_{context}, client_{client}, prefix_{name + '/'} {}

  // Shows one leader after the other, until it fails or is interrupted.
  Outcome<> follow();

 private:
  Status wait_for_leader();
  Status follow_leader();
  Visit show_new();
  Visit show(const pb::RangeResponse& leader);

  Context& context_;
  Client& client_;
  const std::string prefix_;
  pb::RangeResponse leader_;  // the header, the key
  Outcome<> shown_;
};

Outcome<> Observer::follow() {
  const Failure lost{kExitError, "elect: observer lost"};
  for (;;) {
    auto found = client_.call(rpc::kRange, one_below(prefix_, Created::first), std::nullopt);
    if (!found) return lost;
    const bool is_shown = !found->kvs().empty() && !leader_.kvs().empty() &&
                          found->kvs(0).SerializeAsString() == leader_.kvs(0).SerializeAsString();
    leader_ = std::move(*found);
    Status watched = leader_.kvs().empty() ? wait_for_leader() : Status{};
    if (watched && !is_shown && show_new() == Visit::done) return shown_;
    if (watched) watched = follow_leader();
    // A watch cannot resume after a compaction, so the leader is read again.
    if (!watched && !is(watched.error(), client::kCompacted)) return lost;
    if (!shown_) return shown_;
  }
}

// Waits for the first put below the prefix. That key is the leader.
Status Observer::wait_for_leader() {
  pb::WatchCreateRequest watch;
  watch.set_key(prefix_);
  watch.set_range_end(prefix_end(prefix_));
  watch.set_start_revision(leader_.header().revision() + 1);
  return watch_until(client_, watch, [&](const pb::WatchResponse& response) {
    const auto& events = response.events();
    const auto put = std::find_if(events.begin(), events.end(), [](const mvccpb::Event& event) {
      return event.type() == mvccpb::Event::PUT;
    });
    if (put == events.end()) return Visit::go_on;
    *leader_.mutable_header() = response.header();
    leader_.mutable_header()->set_revision(put->kv().mod_revision());
    *leader_.add_kvs() = put->kv();
    return Visit::done;
  });
}

// Prints the leader's new proposals until the leader's key is deleted.
Status Observer::follow_leader() {
  pb::WatchCreateRequest watch;
  watch.set_key(leader_.kvs(0).key());
  watch.set_start_revision(leader_.header().revision() + 1);
  return watch_until(client_, watch, [&](const pb::WatchResponse& response) {
    for (const mvccpb::Event& event : response.events()) {
      if (event.type() == mvccpb::Event::DELETE) return Visit::done;
      *leader_.mutable_header() = response.header();
      *leader_.mutable_kvs(0) = event.kv();
      if (show(leader_) == Visit::done) return Visit::done;
    }
    return Visit::go_on;
  });
}

// As in etcdctl, a new leader is printed without the `count` and `more` of the range response.
Visit Observer::show_new() {
  pb::RangeResponse leader = leader_;
  leader.clear_more();
  leader.clear_count();
  return show(leader);
}

// Returns Visit::done if the output format cannot print the leader.
Visit Observer::show(const pb::RangeResponse& leader) {
  shown_ = context_.printer().get(leader);
  context_.out().flush();
  return shown_ ? Visit::go_on : Visit::done;
}

class Elect final : public ClientCommand {
 public:
  Elect()
      : ClientCommand{
            {.use = "elect <election-name> [proposal]",
             .summary = "Take part in an election, or follow one",
             .description =
                 "Campaigns in an election. Once elected, prints its key and proposal and stays "
                 "the leader until\n"
                 "interrupted. Exits with 1 as soon as it may have lost the leadership.\n"
                 "With --listen, prints each leader's key and proposal instead.",
             .examples = "  quoratectl elect primary node1\n"
                         "  quoratectl elect --listen primary",
             .group = Group::concurrency}} {
    flags().add("listen,l", is_listener_, "follow the election instead of taking part");
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    if (args.empty() || args.size() > 2) {
      return wrong_args();
    }
    if (!is_listener_ && args.size() == 1)
      return bad_args("add a proposal to campaign, or -l to observe the election");
    if (is_listener_ && args.size() == 2)
      return bad_args("-l only observes the election; omit -l or the proposal");
    const auto client = context.connect();
    if (!client) return client.error();
    return is_listener_ ? listen(context, **client, args[0])
                        : campaign(context, **client, args[0], args[1]);
  }

 private:
  static Outcome<> listen(Context& context, Client& client, const std::string& name);
  static Outcome<> campaign(Context& context, Client& client, const std::string& name,
                            const std::string& proposal);

  bool is_listener_ = false;
};

Outcome<> Elect::listen(Context& context, Client& client, const std::string& name) {
  const StopSignals signals{context.loop()};
  client.interrupt_when([&] { return signals.has_come(); });
  auto end = Observer{context, client, name}.follow();
  client.interrupt_when(nullptr);
  if (signals.has_come()) return {};
  return end;
}

Outcome<> Elect::campaign(Context& context, Client& client, const std::string& name,
                          const std::string& proposal) {
  const auto session = Session::begin(client, Session::kTtlSecondsDefault, std::nullopt);
  if (!session) return Failure{kExitError, error_text(session.error())};
  const StopSignals signals{context.loop()};
  Place place{client, **session, name};
  client.interrupt_when([&] { return signals.has_come() || place.has_failed(); });
  const Outcome<> entered = place.enter(proposal, std::nullopt);
  Outcome<> done = entered ? place.wait(&context.err()) : entered;
  const auto print = [&](const pb::RangeResponse& key) {
    auto printed = context.printer().get(key);
    context.out().flush();
    return printed;
  };
  if (done) done = place.hold(print);
  client.interrupt_when(nullptr);
  if (place.has_failed()) return Failure{kExitError, "elect: " + place.failure_text()};
  if (!entered) return done;
  const auto left = place.leave(context.deadline());
  return done && !left ? left.error() : done;
}

}  // namespace

std::unique_ptr<Command> make_elect() {
  return std::make_unique<Elect>();
}

}  // namespace quorate::ctl::v3
