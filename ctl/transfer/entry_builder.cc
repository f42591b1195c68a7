#include "ctl/transfer/entry_builder.h"

#include <algorithm>

#include <fmt/format.h>

#include "common/json/base64.h"
#include "common/text/go_text.h"
#include "ctl/v3/client/write_leases.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::size_t kRecordMembersMax = 16;
constexpr std::size_t kShownNameBytesMax = 100;
constexpr std::string_view kBase64Ending = "_base64";
constexpr std::string_view kRecordAdvice = R"(a record needs both "key" and "value")";

Error no_entry(std::uint64_t line) {
  return bad_line(line, R"(expected records such as {"key": "app/name", "value": "demo"}, )"
                        R"(or one map such as {"app/name": "demo"})");
}

}  // namespace

std::string quoted_name(const std::string& name) {
  if (name.size() <= kShownNameBytesMax) return go_quoted(name);
  return go_quoted(name.substr(0, kShownNameBytesMax)) + "...";
}

// Fails unless a list or an object may begin here.
Status EntryBuilder::check_start(std::uint64_t line) const {
  if (named_ && named_->name == "header" && members_.empty() && !is_in_list_) {
    return bad_line(named_->line,
                    R"(the value of "header" is not text. For keys of a cluster, use `export`, )"
                    "not `get -w json`");
  }
  if (named_) {
    return bad_line(named_->line,
                    fmt::format("the value of {} is a map or a list, but a key holds text. Put the "
                                "value in quotes, or give each part a key of its own",
                                quoted_name(named_->name)));
  }
  if (is_in_object_) return bad_line(line, "a key must be text; put it in quotes");
  if (map_line_) {
    return bad_line(*map_line_,
                    fmt::format("{}. A map of keys must be alone in its file, but more follows in "
                                "line {}",
                                kRecordAdvice, line));
  }
  return {};
}

Status EntryBuilder::begin_list(std::uint64_t line) {
  if (Status allowed = check_start(line); !allowed) return allowed;
  if (is_in_list_) return no_entry(line);
  is_in_list_ = true;
  has_records_ = true;
  return {};
}

Status EntryBuilder::begin_object(std::uint64_t line) {
  if (Status allowed = check_start(line); !allowed) return allowed;
  is_in_object_ = true;
  object_line_ = line;
  return {};
}

Status EntryBuilder::end_object() {
  is_in_object_ = false;
  const bool is_record = has_member("key");
  return map_line_ || (may_be_map() && !is_record) ? take_as_map() : take_as_record();
}

Status EntryBuilder::text(std::string text, std::uint64_t line) {
  if (!is_in_object_) return no_entry(line);
  if (!named_) {
    named_ = Member{std::move(text), {}, line};
    return {};
  }
  named_->value = std::move(text);
  members_.push_back(*std::exchange(named_, std::nullopt));
  if (!map_line_ && members_.size() <= kRecordMembersMax) return {};
  return may_be_map() ? take_as_map() : take_as_record();  // a record of this size fails
}

Status EntryBuilder::null(std::uint64_t line) {
  if (!is_in_object_) return no_entry(line);
  if (!named_) return bad_line(line, "the key is missing or null; put ~ and null in quotes");
  return bad_line(named_->line,
                  fmt::format(R"({} has no value. Write "" for an empty one, and put ~, null and )"
                              "text that begins with # in quotes",
                              quoted_name(named_->name)));
}

bool EntryBuilder::may_be_map() const {
  return shapes_ == Shapes::records_or_map && !has_records_;
}

bool EntryBuilder::has_member(const std::string& name) const {
  return std::ranges::any_of(members_, [&](const Member& member) {
    const std::string_view found = member.name;
    return found == name || (found.starts_with(name) && found.substr(name.size()) == kBase64Ending);
  });
}

Status EntryBuilder::take_as_map() {
  map_line_ = object_line_;
  for (Member& member : members_) {
    Status taken = take({std::move(member.name), std::move(member.value), 0, member.line});
    if (!taken) return taken;
  }
  members_.clear();
  return {};
}

Status EntryBuilder::take_as_record() {
  has_records_ = true;
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::optional<std::string> ttl;
  for (Member& member : members_) {
    std::string_view name = member.name;
    const bool is_base64 = name.ends_with(kBase64Ending);
    if (is_base64) name.remove_suffix(kBase64Ending.size());
    if (name != "key" && name != "value" && member.name != "ttl") {
      return bad_line(member.line, fmt::format("unknown field {}; a record has key or key_base64, "
                                               "value or value_base64, and perhaps ttl",
                                               quoted_name(member.name)));
    }
    auto& field = name == "key" ? key : name == "value" ? value : ttl;
    if (field) return bad_line(member.line, fmt::format("the record has a second {}", name));
    if (!is_base64) {
      field = std::move(member.value);
    } else if (json::decode_base64(member.value, field.emplace())) {
      return bad_line(member.line, member.name + " is not base64");
    }
  }
  members_.clear();
  if (!key || !value) return bad_line(object_line_, kRecordAdvice);
  const auto seconds = ttl ? v3::parse_ttl(*ttl) : Result<std::int64_t>{0};
  if (!seconds) return bad_line(object_line_, "ttl " + seconds.error().message);
  return take({std::move(*key), std::move(*value), *seconds, object_line_});
}

Status EntryBuilder::take(Entry&& entry) {
  if (entry.key.empty()) return bad_line(entry.line, "the key is empty");
  return take_(std::move(entry));
}

}  // namespace quorate::ctl::transfer
