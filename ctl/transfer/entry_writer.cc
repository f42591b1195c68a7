#include "ctl/transfer/entry_writer.h"

#include <cctype>

#include "common/json/writer.h"
#include "common/text/utf8.h"
#include "ctl/transfer/read/byte_set.h"
#include "ctl/transfer/read/entry.h"
#include "ctl/transfer/settings_writer.h"
#include "ctl/transfer/yaml_scalar.h"

namespace quorate::ctl::transfer {
namespace {

void append_yaml_member(std::string_view start, std::string_view bytes, std::string& out) {
  out += start;
  if (is_utf8(bytes)) {
    out += ": ";
    append_yaml_scalar(bytes, out);
    return;
  }
  out += "_base64: " + json::text_of(json::Base64{bytes}) + '\n';
}

}  // namespace

// Characters outside ASCII stay, so that append_variable() refuses them.
std::string EntryWriter::setting_name(std::string_view key) const {
  std::string name{key.substr(prefix_bytes_)};
  if (names_ == SettingNames::kept) return name;
  for (char& c : name) {
    if (!kPrintableAscii.has(c)) continue;
    c = kAlphanumeric.has(c) ? static_cast<char>(std::toupper(c)) : '_';
  }
  return name;
}

Status EntryWriter::append(std::string_view key, std::string_view value, std::int64_t ttl_seconds,
                           std::string& out) {
  ++count_;
  if (is_settings(format_)) {
    if (ttl_seconds == 0) return append_setting(key, value, out);
    return Error{Code::invalid_argument, "it has a lease, and --skip-leased is not given"};
  }
  if (format_ == Format::yaml) {
    append_yaml_member("- key", key, out);
    append_yaml_member("  value", value, out);
    if (ttl_seconds > 0) out += "  ttl: " + std::to_string(ttl_seconds) + '\n';
    return {};
  }
  if (format_ == Format::json) out += count_ == 1 ? "[\n  " : ",\n  ";
  json::Object entry{json::Escape::invisible};
  entry.add_bytes("key", key).add_bytes("value", value);
  if (ttl_seconds > 0) entry.add("ttl", ttl_seconds);
  out.append(entry.text()).append(format_ == Format::json ? "" : "\n");
  return {};
}

Status EntryWriter::append_setting(std::string_view key, std::string_view value, std::string& out) {
  const std::string name = setting_name(key);
  if (name.empty()) return Error{Code::invalid_argument, "it has no name after the prefix"};
  if (!is_utf8(name) || !is_utf8(value)) return Error{Code::invalid_argument, "it is not UTF-8"};
  if (format_ == Format::properties) {
    append_property(name, value, out);
    return {};
  }
  if (names_ == SettingNames::converted) {
    if (const auto [other, is_new] = converted_keys_.emplace(name, key); !is_new) {
      return Error{Code::invalid_argument, quoted_name(other->second) + " also gives the name " +
                                               quoted_name(name) + "; rename one of the two keys"};
    }
  }
  const auto written = append_variable(name, value, out);
  if (!written) {
    Error error = written.error();
    if (name.find('/') != std::string::npos) error.message += "; add --env-names to convert it";
    return error;
  }
  if (*written == Portability::limited && unportable_key_.empty()) unportable_key_ = key;
  return {};
}

std::string_view EntryWriter::ending() const {
  if (format_ == Format::ndjson || is_settings(format_)) return "";
  if (count_ == 0) return "[]\n";
  return format_ == Format::json ? "\n]\n" : "";
}

}  // namespace quorate::ctl::transfer
