// Makes entries of the events of a JSON or YAML parser. A file has one of two shapes:
//
//   records   {"key": "a", "value": "1"}, any number of them, in lists or one after the other
//   one map   {"a": "1", "b": "2"}
//
// An object outside a list is a record if it has "key" or "key_base64" among a few members.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "ctl/transfer/entry.h"

namespace quorate::ctl::transfer {

// After an error, the builder must get no more events.
class EntryBuilder {
 public:
  enum class Shapes : bool { records, records_or_map };
  EntryBuilder(Shapes shapes, TakeEntry take) : shapes_{shapes}, take_{std::move(take)} {}

  Status begin_list(std::uint64_t line);
  void end_list() { is_in_list_ = false; }
  Status begin_object(std::uint64_t line);
  Status end_object();
  // The name of a member, or its value. Numbers and booleans come as they were typed.
  Status text(std::string text, std::uint64_t line);
  Status null(std::uint64_t line);

  // True once a list or an object has come, even an empty one.
  [[nodiscard]] bool has_content() const { return has_records_ || map_line_.has_value(); }

 private:
  struct Member {
    std::string name;
    std::string value;
    std::uint64_t line = 0;
  };

  Status check_start(std::uint64_t line) const;
  [[nodiscard]] bool may_be_map() const;
  [[nodiscard]] bool has_member(const std::string& name) const;
  Status take_as_map();
  Status take_as_record();
  Status take(Entry&& entry);

  const Shapes shapes_;
  const TakeEntry take_;
  bool is_in_list_ = false;
  bool is_in_object_ = false;
  bool has_records_ = false;
  std::uint64_t object_line_ = 0;
  std::optional<std::uint64_t> map_line_;  // set once an object has turned out to be the map
  std::optional<Member> named_;            // a member that waits for its value
  std::vector<Member> members_;
};

// A key or a name for a message: in quotes, with escapes, and cut if it is long.
[[nodiscard]] std::string quoted_name(const std::string& name);

}  // namespace quorate::ctl::transfer
