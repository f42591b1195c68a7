#include "tests/sim/clients/watch_client.h"

#include "tests/sim/failure.h"
#include "tests/unit/watch/recorder.h"

namespace quorate::sim {

class WatchClient::WatchCall final : public Call {
 public:
  explicit WatchCall(ReplicaMember& at) : member{at} {}
  // A stream may fail when its member restores a snapshot.
  [[nodiscard]] bool is_done() const override { return is_over || port.failure; }

  ReplicaMember& member;
  watch::Recorder port;
  std::unique_ptr<watch::WatchStream> stream;  // ends before its port
  bool is_over = false;
};

bool WatchClient::is_watching() const {
  const auto call = call_.lock();
  return call && !call->is_done();
}

void WatchClient::watch(ReplicaMember& member) {
  const auto call = std::make_shared<WatchCall>(member);
  call_ = call;
  member.turn([&] {
    member.keep(call);
    call->port.on_send = [this, call = call.get()] {
      call->member.show();
      for (const auto& response : call->port.take()) {
        if (!call->is_over) hear(response);
      }
    };
    call->stream = member.replica().watches().open(call->port);
    watch::CreateRequest request;
    request.key = key_.empty() ? std::string(1, '\0') : key_;
    if (key_.empty()) request.range_end = std::string(1, '\0');
    request.start = Revision{next_};
    request.wants_progress = true;
    call->stream->create(request, Status{});
  });
}

void WatchClient::set_stalled(bool is_stalled) {
  const auto call = call_.lock();
  if (!call || std::exchange(call->port.is_stalled, is_stalled) == is_stalled || is_stalled) return;
  call->member.turn([&] { call->stream->on_writable(); });
}

void WatchClient::leave() {
  if (const auto call = call_.lock()) {
    call->is_over = true;
    call->member.turn([] {});
  }
}

void WatchClient::hear(const etcdserverpb::WatchResponse& response) {
  for (const auto& event : response.events()) hear(event);
  const std::int64_t newest = response.header().revision();
  claim(newest <= model_.revision(), "a watcher hears only of what is committed");
  if (response.canceled()) {
    const std::int64_t compacted = response.compact_revision();
    claim(compacted > next_ && compacted <= model_.compacted(),
          "a watch ends only when what it wants is compacted");
    next_ = compacted;
    while (place_ < model_.rows().size() && model_.rows()[place_].main < next_) ++place_;
    call_.lock()->is_over = true;
  } else if (response.events().empty() && !response.created()) {
    move_on();
    claim(place_ == model_.rows().size() || model_.rows()[place_].main > newest,
          "a watcher hears of progress after all that came before it");
  }
}

void WatchClient::hear(const mvccpb::Event& event) {
  ++events_;
  move_on();
  claim(place_ < model_.rows().size(), "a watcher hears of what happened");
  const Model::Row& truth = model_.rows()[place_++];
  const mvccpb::KeyValue& kv = event.kv();
  const bool is_delete = truth.version == 0;
  const bool is_same = kv.key() == truth.key && kv.mod_revision() == truth.main &&
                       is_delete == (event.type() == mvccpb::Event::DELETE) &&
                       (is_delete || (kv.value() == truth.value && kv.version() == truth.version &&
                                      kv.create_revision() == truth.create));
  claim(is_same, "a watcher hears of everything, in order");
  // The rest of this revision comes in the same response.
  next_ = truth.main + 1;
}

void WatchClient::move_on() {
  const auto& rows = model_.rows();
  while (place_ < rows.size() && (!key_.empty() && rows[place_].key != key_)) ++place_;
}

bool WatchClient::is_up_to_date() const {
  WatchClient copy{*this};
  copy.move_on();
  return copy.place_ == model_.rows().size();
}

}  // namespace quorate::sim
