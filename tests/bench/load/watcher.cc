#include "tests/bench/load/watcher.h"

#include "common/wire.h"
#include "tests/bench/load/requests.h"
#include "tests/bench/load/watches.h"

namespace quorate::bench {

Watcher::Watcher(Loop& loop, const std::string& endpoint, const Objects& objects,
                 std::uint64_t revision, std::size_t first)
    : objects_{objects},
      restarts_{loop.restarts()},
      balancer_{loop, endpoint, *this, kMembersMax, first},
      seen_{objects.revisions},
      revision_{revision} {
  loop.run_until([this] { return balancer_.is_ready(); });
  loop.run_until([this] { return resume(), is_created_; });
}

void Watcher::resume() {
  balancer_.redial();
  Pipe* pipe = has_stream_ ? nullptr : balancer_.next();
  if (pipe == nullptr) return;
  std::string create;
  wire::append_bytes(1, objects_.key(0), create);
  wire::append_bytes(2, objects_.key(objects_.count()), create);
  wire::append_number(3, revision_ + 1, create);
  wire::append_number(6, std::uint64_t{1}, create);  // prev_kv
  std::string request;
  wire::append_bytes(1, create, request);
  pipe->send(pipe->open(kWatchMethod), request);
  has_stream_ = true;
}

void Watcher::on_message(Pipe& /*pipe*/, StreamNumber /*stream*/, std::string_view message) {
  wire::Reader fields{message};
  while (const auto field = fields.next()) {
    if (field->number == kEvents) take(field->bytes);
    if (field->number == kCreated) is_created_ = true;
    if (field->number == kCanceled) give_up("the server has ended a watch");
  }
}

void Watcher::on_end(Pipe& /*pipe*/, StreamNumber /*stream*/) {
  if (restarts_ == Restarts::unexpected) give_up("the server has ended a watch stream");
  has_stream_ = false;
}

void Watcher::take(std::string_view event) {
  ++events_;
  const Object now{field_of(event, 2).bytes};
  const Object before{field_of(event, 3).bytes};
  std::uint64_t& seen = seen_.at(now.number);
  const bool is_whole = now.value_bytes == objects_.value_bytes() &&
                        (seen == 0 || before.value_bytes == objects_.value_bytes());
  if (!is_whole || before.revision != seen || now.revision <= revision_) ++wrong_events_;
  seen = revision_ = now.revision;
}

std::uint64_t Watcher::objects_behind() const {
  std::uint64_t count = 0;
  for (std::uint64_t i = 0; i < objects_.count(); ++i) count += seen_[i] < objects_.revisions[i];
  return count;
}

}  // namespace quorate::bench
