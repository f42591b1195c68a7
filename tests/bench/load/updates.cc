#include "tests/bench/load/updates.h"

#include <algorithm>

#include "common/wire.h"
#include "tests/bench/load/requests.h"

namespace quorate::bench {
namespace {

constexpr std::size_t kConnections = 6;  // spread evenly over one, two or three members

std::string guarded_put(std::string_view key, std::uint64_t revision, std::string_view value) {
  std::string compare;
  wire::append_number(2, std::uint64_t{2}, compare);  // the target is MOD
  wire::append_bytes(3, key, compare);
  wire::append_varint(wire::tag(6, wire::Type::varint), compare);  // a oneof, so also a 0
  wire::append_varint(revision, compare);
  std::string put;
  wire::append_bytes(2, put_request(key, value), put);
  std::string range;
  wire::append_bytes(1, key, range);
  std::string get;
  wire::append_bytes(1, range, get);
  std::string out;
  out.reserve(compare.size() + put.size() + get.size() + 16);
  wire::append_bytes(1, compare, out);
  wire::append_bytes(2, put, out);
  wire::append_bytes(3, get, out);
  return out;
}

}  // namespace

Updates::Updates(Loop& loop, const std::string& endpoint, Objects& objects, Order order,
                 std::size_t clients)
    : objects_{objects},
      order_{order},
      clients_{std::min<std::size_t>(clients, objects.count())},
      balancer_{loop, endpoint, *this, kConnections},
      is_busy_(objects.count()) {}

void Updates::begin_until(std::uint64_t limit) {
  balancer_.redial();
  while (!unaccepted_.empty() || (begun_ < limit && flying_.size() < clients_)) {
    Pipe* pipe = balancer_.next();
    if (pipe == nullptr) return;
    const Update update = next_update();
    const std::uint64_t object = update.object;
    const StreamNumber stream = pipe->call(
        kTxnMethod,
        guarded_put(objects_.key(object), objects_.revisions[object], objects_.next_value(object)));
    flying_[{pipe, stream}] = update;
  }
}

Updates::Update Updates::next_update() {
  if (!unaccepted_.empty()) {
    const Update update = unaccepted_.front();
    unaccepted_.pop_front();
    return update;
  }
  std::uint64_t object =
      order_ == Order::random ? rng_.below(objects_.count()) : scattered(begun_, objects_.count());
  while (is_busy_[object]) object = (object + 1) % objects_.count();
  is_busy_[object] = true;
  return {.number = begun_++, .object = object};
}

void Updates::on_message(Pipe& pipe, StreamNumber stream, std::string_view message) {
  Update& update = flying_.at({&pipe, stream});
  update.has_response = true;
  update.has_succeeded = field_of(message, 2).value != 0;
  const std::string_view range = field_of(field_of(message, 3).bytes, 1).bytes;
  objects_.revisions[update.object] =
      update.has_succeeded ? revision_of(message) : Object{field_of(range, 2).bytes}.revision;
}

void Updates::on_end(Pipe& pipe, StreamNumber stream) {
  const Update update = flying_.extract({&pipe, stream}).mapped();
  is_busy_[update.object] = false;
  ++(update.has_succeeded ? succeeded_ : failed_);
  if (!update.has_response) ++errors_;
  if (take_) take_(update.number);
}

void Updates::on_unaccepted(Pipe& pipe, StreamNumber stream) {
  unaccepted_.push_back(flying_.extract({&pipe, stream}).mapped());
}

}  // namespace quorate::bench
