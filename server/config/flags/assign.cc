// Reading and printing values by the kind of their target.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/text/comma_list.h"
#include "common/text/go_text.h"
#include "common/text/typed_time.h"
#include "server/config/flags/flag.h"
#include "server/config/flags/whole_number.h"

namespace quorate::config {
namespace {

constexpr std::string_view kBoolForms = "true or false";
constexpr std::string_view kIntForms = "a whole number without a unit or a leading zero";
constexpr std::string_view kUintForms =
    "a whole number, 0 or more, without a unit or a leading zero";

Error bad(std::string_view what, std::string_view forms) {
  return Error{Code::invalid_argument, fmt::format("{}; write {}", what, forms)};
}

// Go's flag package words these errors in its own way.
Error value_error(const Error& error, std::string_view forms) {
  return error.code == Code::out_of_range ? error : bad("parse error", forms);
}

template <class T>
Status take(T* to, const Result<T>& value, std::string_view forms) {
  if (!value) return value_error(value.error(), forms);
  *to = *value;
  return {};
}

std::string one_of(const std::vector<std::string_view>& words) {
  return fmt::format("{}", fmt::join(words, " or "));
}

std::vector<std::string> list_items(std::string_view list) {
  auto items = split_commas(list);
  for (std::string& item : items) item = std::string{trimmed(item)};
  return items;
}

std::vector<std::string> sorted_set(std::string_view list) {
  auto items = list_items(list);
  std::sort(items.begin(), items.end());
  items.erase(std::unique(items.begin(), items.end()), items.end());
  return items;
}

bool is_among(std::string_view word, const std::vector<std::string_view>& words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

struct Assign {
  std::string_view text;

  Status operator()(bool* to) const { return take(to, parse_go_bool(text), kBoolForms); }
  Status operator()(std::int64_t* to) const {
    return take(to, parse_go_int(without_exponent(text)), kIntForms);
  }
  Status operator()(std::uint64_t* to) const {
    return take(to, parse_go_uint(without_exponent(text)), kUintForms);
  }
  Status operator()(std::uint32_t* to) const {
    const auto value = parse_go_uint(without_exponent(text), UINT32_MAX);
    if (!value) return bad(value.error().message, "a whole number from 0 to 4294967295");
    *to = static_cast<std::uint32_t>(*value);
    return {};
  }
  Status operator()(std::string* to) const {
    *to = text;
    return {};
  }
  Status operator()(std::chrono::nanoseconds* to) const {
    return take(to, parse_duration(text), kDurationForms);
  }
  Status operator()(std::chrono::milliseconds* to) const {
    const auto value = parse_go_uint(without_exponent(text));
    if (!value) return value_error(value.error(), "a number of milliseconds without a unit");
    // Capped at about thirty years, so that nothing computed from it overflows.
    constexpr std::uint64_t kMax = std::uint64_t{1} << 40;
    *to = std::chrono::milliseconds{static_cast<std::int64_t>(std::min(*value, kMax))};
    return {};
  }
  Status operator()(std::vector<Url>* to) const {
    if (text.empty()) return {};  // keeps the current value, as in etcd
    auto urls = parse_unique_urls(text);
    if (!urls) return urls.error();
    *to = std::move(*urls);
    return {};
  }
  Status operator()(const StringList& list) const {
    *list.to = list_items(text);
    return {};
  }
  Status operator()(const StringSet& set) const {
    *set.to = sorted_set(text);
    return {};
  }
  Status operator()(const Origins& origins) const {
    if (text == "*") {
      *origins.to = {"*"};
      return {};
    }
    const auto urls = parse_unique_urls(text);
    if (!urls) return urls.error();
    *origins.to = url_texts(*urls);
    return {};
  }
  Status operator()(const Choice& choice) const {
    if (!is_among(text, choice.words)) return bad("invalid value", one_of(choice.words));
    *choice.to = text;
    return {};
  }
  Status operator()(const Choices& choices) const {
    for (const std::string& word : split_commas(text)) {
      if (!is_among(word, choices.words)) {
        return bad("invalid value " + go_quoted(word), one_of(choices.words));
      }
      if (choices.to != nullptr) *choices.to = word;
    }
    return {};
  }
  Status operator()(FeatureGates* gates) const { return gates->set(text); }
  Status operator()(const Gate& gate) const {
    const auto is_on = parse_go_bool(text);
    if (!is_on) return value_error(is_on.error(), kBoolForms);
    gate.to->set(gate.feature, *is_on);
    return {};
  }
  Status operator()(const Nowhere&) const { return {}; }
};

struct Show {
  std::string operator()(const bool* from) const { return *from ? "true" : "false"; }
  std::string operator()(const std::int64_t* from) const { return std::to_string(*from); }
  std::string operator()(const std::uint64_t* from) const { return std::to_string(*from); }
  std::string operator()(const std::uint32_t* from) const { return std::to_string(*from); }
  std::string operator()(const std::string* from) const { return *from; }
  std::string operator()(const std::chrono::nanoseconds* from) const { return go_duration(*from); }
  std::string operator()(const std::chrono::milliseconds* from) const {
    return std::to_string(from->count());
  }
  std::string operator()(const std::vector<Url>* from) const {
    return join_commas(url_texts(*from));
  }
  std::string operator()(const StringList& list) const { return join_commas(*list.to); }
  std::string operator()(const StringSet& set) const { return join_commas(*set.to); }
  std::string operator()(const Origins& origins) const { return join_commas(*origins.to); }
  std::string operator()(const Choice& choice) const { return *choice.to; }
  std::string operator()(const Choices& choices) const {
    return choices.to != nullptr ? *choices.to : "";
  }
  std::string operator()(const FeatureGates* from) const { return from->text(); }
  std::string operator()(const Gate& gate) const {
    return gate.to->enabled(gate.feature) ? "true" : "false";
  }
  std::string operator()(const Nowhere&) const { return ""; }
};

}  // namespace

bool is_boolean(const Target& target) {
  if (const auto* nowhere = std::get_if<Nowhere>(&target)) {
    return nowhere->form == Nowhere::Form::boolean;
  }
  return std::holds_alternative<bool*>(target) || std::holds_alternative<Gate>(target);
}

std::string_view without_line_end(std::string_view text) {
  return text.substr(0, text.find_last_not_of("\r\n") + 1);
}

Status assign(const Target& target, std::string_view text) {
  // A string keeps its line end, which may be part of a directory's name. review_values() decides
  // whether to strip it.
  const bool is_text = std::holds_alternative<std::string*>(target);
  return std::visit(Assign{is_text ? text : without_line_end(text)}, target);
}

std::string text_of(const Target& target) {
  return std::visit(Show{}, target);
}

}  // namespace quorate::config
