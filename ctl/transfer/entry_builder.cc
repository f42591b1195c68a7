#include "ctl/transfer/entry_builder.h"

#include <algorithm>

#include <fmt/format.h>

namespace quorate::ctl::transfer {
namespace {

constexpr std::size_t kRecordMembersMax = 16;

Error no_entry(std::uint64_t line) {
  return bad_line(line, R"(expected records such as {"key": "app/name", "value": "demo"}, )"
                        R"(or one map such as {"app/name": "demo"})");
}

Error nested_value(std::uint64_t line, const std::string& name) {
  return bad_line(line, fmt::format("the value of {} is a map or a list, but a key holds text. Put "
                                    "the value in quotes, or let --flatten give each part a key",
                                    quoted_name(name)));
}

Error map_not_alone(std::uint64_t map_line, std::uint64_t line) {
  return bad_line(map_line,
                  fmt::format("{}. A map of keys must be alone in its file, but more follows in "
                              "line {}",
                              kRecordAdvice, line));
}

bool is_of_header(const Member& member) {
  const std::string& name = member.name;
  return name == "cluster_id" || name == "member_id" || name == "revision" || name == "raft_term";
}

bool is_of_response(const Member& member) {
  const std::string& name = member.name;
  return name == "count" || name == "more" || name == "deleted" || name == "revision" ||
         name == "next";
}

}  // namespace

// Fails unless a list of records or an object may begin here.
Status EntryBuilder::check_start(std::uint64_t line) const {
  if (places_.back() == Place::header) return nested_value(object_line_, "header");
  if (named_) return nested_value(named_->line, named_->name);
  if (places_.back() != Place::top && places_.back() != Place::list) return nested_name(line);
  if (map_line_) return map_not_alone(*map_line_, line);
  return {};
}

void EntryBuilder::end_document() {
  if (map_line_) earlier_map_line_ = std::exchange(map_line_, std::nullopt);
  ++document_;
}

bool EntryBuilder::may_be_response() const {
  return named_ && places_.size() == 2 && !map_line_ &&
         std::ranges::all_of(members_, is_of_response);
}

// Begins the header or the list of a response.
void EntryBuilder::enter_response(Dialect dialect, Place place) {
  if (!response_) is_partial_ = false;
  for (const Member& member : members_) (void)note_in_response(member);
  members_.clear();
  object_line_ = std::exchange(named_, std::nullopt)->line;
  response_ = dialect;
  has_records_ = true;
  places_.back() = Place::response;
  places_.push_back(place);
}

Status EntryBuilder::begin_list(std::uint64_t line) {
  if (may_be_response()) {
    const bool is_page = named_->name == "keys" && !members_.empty();
    if (is_page || named_->name == "kvs" || named_->name == "prev_kvs") {
      enter_response(is_page ? Dialect::page : Dialect::etcd, Place::list);
      return {};
    }
  }
  if (Status allowed = check_start(line); !allowed) return allowed;
  if (places_.back() == Place::list) return no_entry(line);
  if (places_.size() == 1) ++outer_values_;
  places_.push_back(Place::list);
  has_records_ = true;
  return {};
}

Status EntryBuilder::end_list() {
  places_.pop_back();
  return {};
}

Status EntryBuilder::begin_object(std::uint64_t line) {
  if (may_be_response() && named_->name == "header") {
    enter_response(Dialect::etcd, Place::header);
    return {};
  }
  if (Status allowed = check_start(line); !allowed) return allowed;
  if (places_.size() == 1) ++outer_values_;
  places_.push_back(Place::object);
  object_line_ = line;
  return {};
}

Status EntryBuilder::end_object() {
  const Place place = places_.back();
  places_.pop_back();
  if (place == Place::response) response_.reset();
  if (place != Place::object) return {};
  return map_line_ || (may_be_map() && !is_record(members_)) ? take_as_map() : take_as_record();
}

Status EntryBuilder::text(std::string text, std::uint64_t line) {
  if (places_.back() == Place::top || places_.back() == Place::list) return no_entry(line);
  if (named_) return add_member(std::move(text));
  named_ = Member{std::move(text), std::nullopt, line};
  return {};
}

Status EntryBuilder::null(std::uint64_t line) {
  if (places_.back() == Place::top || places_.back() == Place::list) return no_entry(line);
  return named_ ? add_member(std::nullopt) : Status{null_name(line)};
}

Status EntryBuilder::add_member(std::optional<std::string> value) {
  Member member = *std::exchange(named_, std::nullopt);
  member.value = std::move(value);
  if (places_.back() == Place::response) return note_in_response(member);
  if (places_.back() == Place::header) {
    return is_of_header(member) ? Status{} : Status{nested_value(object_line_, "header")};
  }
  members_.push_back(std::move(member));
  if (!map_line_ && members_.size() <= kRecordMembersMax) return {};
  return may_be_map() ? take_as_map() : take_as_record();  // a record of this size fails
}

Status EntryBuilder::note_in_response(const Member& member) {
  if (member.name == "next" || (member.name == "more" && member.value == "true")) {
    is_partial_ = true;
  }
  if (is_of_response(member)) return {};
  return bad_line(member.line,
                  fmt::format("unknown field {} in a response with keys. For a nested map, use "
                              "--flatten",
                              quoted_name(member.name)));
}

bool EntryBuilder::may_be_map() const {
  return shapes_ == Shapes::records_or_map && !has_records_;
}

Status EntryBuilder::take_as_map() {
  map_line_ = object_line_;
  for (Member& member : members_) {
    const bool is_null = !member.value;
    Status taken = take_({.key = std::move(member.name),
                          .value = std::move(member.value).value_or(""),
                          .line = member.line,
                          .layer = document_,
                          .is_null = is_null,
                          .document = document_});
    if (!taken) return taken;
  }
  members_.clear();
  return {};
}

Status EntryBuilder::take_as_record() {
  if (earlier_map_line_) return map_not_alone(*earlier_map_line_, object_line_);
  has_records_ = true;
  if (places_.size() == 1) has_outer_record_ = true;
  auto entry =
      records_.read(std::exchange(members_, {}), object_line_, response_ ? response_ : dialect_);
  if (!entry) return problems_.note(entry.error());
  return take_(std::move(*entry));
}

std::vector<std::string> EntryBuilder::warnings() const {
  std::vector<std::string> texts = records_.warnings();
  if (is_partial_)
    texts.emplace_back("the response was truncated by a limit, so some keys are missing");
  return texts;
}

}  // namespace quorate::ctl::transfer
