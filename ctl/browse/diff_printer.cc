#include "ctl/browse/diff_printer.h"

#include <ostream>

#include <fmt/format.h>

#include "ctl/browse/text/line_diff.h"
#include "ctl/browse/text/object_change.h"

namespace quorate::ctl::browse {
namespace {

std::string lease_text(const Entry& entry) {
  if (entry.new_ttl > 0) return fmt::format("new, with a TTL of {}s", entry.new_ttl);
  return entry.lease == 0 ? "none" : fmt::format("{:016x}", entry.lease);
}

}  // namespace

void DiffPrinter::print(const Difference& difference) {
  const char* change = "changed";
  if (difference.before == nullptr) change = "created";
  if (difference.after == nullptr) change = "deleted";
  if (style_.is_json) {
    print_json(change, difference);
    return;
  }
  out_ << change << ' ' << style_.key(difference.key()) << '\n';
  if (values_ == Values::shown) print_values(difference.before, difference.after);
}

void DiffPrinter::end(const json::Object& members) {
  if (style_.is_json) json_.end(members);
}

void DiffPrinter::print_values(const Entry* before, const Entry* after) {
  if (before != nullptr && after != nullptr) {
    if (before->lease != after->lease || after->new_ttl > 0) {
      out_ << "@ lease " << lease_text(*before) << " -> " << lease_text(*after) << '\n';
    }
    if (before->value == after->value) return;
  }
  const std::optional<std::string> old_object = document_of(before);
  const std::optional<std::string> new_object = document_of(after);
  const std::string_view old_value = before != nullptr ? before->value : std::string_view{};
  const std::string_view new_value = after != nullptr ? after->value : std::string_view{};
  if (const std::string who = new_object ? manager_phrase(old_value, new_value) : "";
      !who.empty()) {
    out_ << "@ " << who << '\n';
  }
  const std::string_view old_text = old_object ? std::string_view{*old_object} : old_value;
  const std::string_view new_text = new_object ? std::string_view{*new_object} : new_value;
  const bool has_both = before != nullptr && after != nullptr;
  if (has_both && !style_.is_hex && is_text(old_text) && is_text(new_text)) {
    print_line_diff(old_text, new_text, out_);
    return;
  }
  if (before != nullptr) style_.print_value(old_text, "- ", out_);
  if (after != nullptr) style_.print_value(new_text, "+ ", out_);
}

std::optional<std::string> DiffPrinter::document_of(const Entry* entry) {
  if (entry == nullptr) return std::nullopt;
  return decoder_.document(entry->key, entry->value, entry->mod_revision);
}

void DiffPrinter::print_json(const char* change, const Difference& difference) {
  json::Object out = shown_object();
  out.add_bytes("key", difference.key()).add("change", change);
  const auto add_side = [&](const char* name, const Entry* entry) {
    if (entry == nullptr) return;
    json::Object side = shown_object();
    side.add_unless_empty("mod_revision", entry->mod_revision);
    add_lease(entry->lease, side);
    side.add_unless_empty("ttl", entry->new_ttl);
    if (values_ == Values::shown) side.add_bytes("value", entry->value);
    out.add(name, side);
  };
  add_side("before", difference.before);
  add_side("after", difference.after);
  json_.add(out);
}

}  // namespace quorate::ctl::browse
