// Makes entries of the events of a parser. A file has one of three shapes:
//
//   records     {"key": "a", "value": "1"}, any number of them, in lists or one after the other
//   responses   {"header": {...}, "kvs": [RECORDS]} of etcd, or {..., "keys": [RECORDS]} of /kv/
//   one map     {"a": "1", "b": "2"}, or one in each document of YAML
//
// An object outside a list is a record if it has "key" or "key_base64" among a few members.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "ctl/transfer/problems.h"
#include "ctl/transfer/read/entry.h"
#include "ctl/transfer/read/events.h"
#include "ctl/transfer/records.h"

namespace quorate::ctl::transfer {

class EntryBuilder final : public Events {
 public:
  enum class Shapes : bool { records, records_or_map };
  // `dialect`: that of the records outside a response, if --format names it. `problems` gets the
  // bad records, and must outlive the builder.
  EntryBuilder(Shapes shapes, std::optional<Dialect> dialect, TakeEntry take, Problems& problems)
      : shapes_{shapes}, dialect_{dialect}, take_{std::move(take)}, problems_{problems} {}

  Status begin_list(std::uint64_t line) override;
  Status end_list() override;
  Status begin_object(std::uint64_t line) override;
  Status end_object() override;
  Status text(std::string text, std::uint64_t line) override;
  Status null(std::uint64_t line) override;
  void end_document() override;

  // Call both at the end of the file.
  [[nodiscard]] Status finish() const { return records_.finish(); }
  [[nodiscard]] std::vector<std::string> warnings() const;
  // True if the text was one list, response or map. A sequence of those, or of records, would look
  // complete without its last ones.
  [[nodiscard]] bool has_certain_end() const { return outer_values_ == 1 && !has_outer_record_; }
  // True if the text is a response that says that more keys follow.
  [[nodiscard]] bool is_partial() const { return is_partial_; }

 private:
  enum class Place : std::uint8_t { top, list, object, header, response };

  Status check_start(std::uint64_t line) const;
  // True if the open object is a response, or may become one.
  [[nodiscard]] bool may_be_response() const;
  void enter_response(Dialect dialect, Place place);
  Status add_member(std::optional<std::string> value);
  Status note_in_response(const Member& member);
  [[nodiscard]] bool may_be_map() const;
  Status take_as_map();
  Status take_as_record();

  const Shapes shapes_;
  const std::optional<Dialect> dialect_;
  const TakeEntry take_;
  Problems& problems_;
  Records records_;
  std::vector<Place> places_{Place::top};  // the innermost is last
  std::optional<Dialect> response_;        // set while a response is open
  bool has_records_ = false;
  std::uint64_t outer_values_ = 0;  // the lists and objects that are not within another
  bool has_outer_record_ = false;
  bool is_partial_ = false;  // the last response says that more keys follow
  std::uint64_t object_line_ = 0;
  std::optional<std::uint64_t> map_line_;  // set once an object has turned out to be the map
  std::optional<std::uint64_t> earlier_map_line_;  // of an earlier document
  std::uint64_t document_ = 0;
  std::optional<Member> named_;  // a member that waits for its value
  std::vector<Member> members_;
};

}  // namespace quorate::ctl::transfer
