// A 64-bit hash of Raft's values. The explorer takes two states with equal hashes to be equal.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <ranges>
#include <type_traits>
#include <variant>

#include "server/raft/node.h"

namespace quorate::sim::explorer {

[[nodiscard]] inline std::uint64_t mixed(std::uint64_t hash, std::uint64_t word) {
  __extension__ using Wide = unsigned __int128;
  const Wide product = Wide{hash ^ word ^ 0x5851f42d4c957f2d} * 0x9e3779b97f4a7c15;
  return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64);
}

// `Self` derives from this class, and may overload take() for further types.
template <class Self>
class BasicHash {
 public:
  template <class... Values>
  Self& add(const Values&... values) {
    Self& self = static_cast<Self&>(*this);
    (self.take(values), ...);
    return self;
  }
  [[nodiscard]] std::uint64_t value() const { return value_; }

  template <class Number>
  requires std::integral<Number> || std::is_enum_v<Number>
  void take(Number number) { value_ = mixed(value_, static_cast<std::uint64_t>(number)); }
  template <class Tag>
  void take(Id<Tag> id) {
    add(id.value());
  }
  template <std::ranges::sized_range List>
  void take(const List& list) {
    add(list.size());
    for (const auto& each : list) add(each);
  }
  template <class Value>
  void take(const std::optional<Value>& value) {
    add(value.has_value());
    if (value) add(*value);
  }
  template <class... Values>
  void take(const std::variant<Values...>& value) {
    add(value.index());
    std::visit([this](const auto& alternative) { this->add(alternative); }, value);
  }
  void take(const SharedBytes& bytes) { add(bytes.view()); }
  void take(const raft::Entry& e) { add(e.term, e.index, e.type, e.data); }
  void take(const raft::HardState& state) { add(state.term, state.vote, state.commit); }
  void take(const raft::ConfState& conf) { add(conf.voters, conf.learners); }
  void take(const raft::SnapshotMeta& meta) { add(meta.index, meta.term, meta.conf); }
  void take(const raft::Fetch& fetch) { add(fetch.peer, fetch.first, fetch.last); }
  // The id is left out: only the order of the writes matters.
  void take(const raft::Persist& write) { add(write.hard_state, write.snapshot, write.entries); }
  void take(const raft::Message& m) {
    add(m.type, m.to, m.from, m.term, m.log_term, m.index, m.entries, m.commit, m.reject,
        m.reject_hint, m.context, m.snapshot);
  }

 private:
  std::uint64_t value_ = 0;
};

class Hash : public BasicHash<Hash> {};

}  // namespace quorate::sim::explorer
