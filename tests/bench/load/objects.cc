#include "tests/bench/load/objects.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>

#include "common/wire.h"
#include "tests/bench/load/calls.h"
#include "tests/bench/load/requests.h"

namespace quorate::bench {
namespace {

constexpr std::size_t kNumberDigits = 9;
constexpr std::uint64_t kObjectsOfNamespace = 100;
constexpr std::size_t kFieldDistance = 256;
constexpr std::size_t kFieldBytes = 16;

// Text like the managed fields of a pod.
std::string shared_text(std::size_t bytes) {
  constexpr std::array kWords{
      "metadata",  "labels",    "annotations",     "containers",    "image",        "env",
      "name",      "valueFrom", "resources",       "limits",        "requests",     "memory",
      "cpu",       "ports",     "volumeMounts",    "mountPath",     "readOnly",     "status",
      "httpGet",   "protocol",  "readinessProbe",  "conditions",    "tolerations",  "type",
      "configMap", "secret",    "securityContext", "lastProbeTime", "restartPolicy"};
  Rng rng{1};
  std::string text;
  while (text.size() < bytes) {
    text.append("\"f:").append(kWords[rng.below(kWords.size())]).append("\":{");
    if (rng.chance(1, 3)) text.append("\"").append(std::to_string(rng.below(100'000))).append("\"");
    if (rng.chance(2, 3)) text.append("},");
  }
  text.resize(bytes);
  return text;
}

}  // namespace

Object::Object(std::string_view key_value) {
  wire::Reader fields{key_value};
  while (const auto field = fields.next()) {
    if (field->number == 1 && field->bytes.size() >= kNumberDigits) {
      const char* end = field->bytes.data() + field->bytes.size();
      std::from_chars(end - kNumberDigits, end, number);
    } else if (field->number == 3) {
      revision = field->value;
    } else if (field->number == 5) {
      value_bytes = field->bytes.size();
    }
  }
}

std::uint64_t revision_of(std::string_view response) {
  return field_of(field_of(response, 1).bytes, 3).value;
}

Objects::Objects(std::string_view resource, std::uint64_t count, std::size_t value_bytes,
                 Values values)
    : revisions(count),
      prefix_{"/registry/" + std::string{resource} + "/namespace-"},
      value_{shared_text(value_bytes)},
      values_{values} {}

std::string Objects::key(std::uint64_t number) const {
  return prefix_ + padded(number / kObjectsOfNamespace, kNumberDigits - 2) + "/worker-7d9c5b6f4-" +
         padded(number, kNumberDigits);
}

std::string_view Objects::next_value(std::uint64_t number) {
  if (values_ == Values::random) {
    for (std::size_t at = 0; at < value_.size(); at += sizeof(std::uint64_t)) {
      const std::uint64_t bits = rng_.next();
      std::memcpy(value_.data() + at, &bits, std::min(sizeof bits, value_.size() - at));
    }
    return value_;
  }
  Rng own{number};
  bool is_own = false;
  for (std::size_t at = 0; at + kFieldBytes <= value_.size(); at += kFieldDistance) {
    char* field = value_.data() + at;
    std::to_chars(field, field + kFieldBytes, (is_own ? own : rng_).next() | 1ULL << 63, 16);
    is_own = !is_own;
  }
  return value_;
}

std::uint64_t Objects::read_revisions(const std::string& endpoint) {
  constexpr std::uint64_t kPage = 1000;
  std::uint64_t newest = 0;
  const auto request = [this](std::uint64_t page) {
    std::string out;
    wire::append_bytes(1, key(page * kPage), out);
    wire::append_bytes(2, key(std::min((page + 1) * kPage, count())), out);
    wire::append_number(8, std::uint64_t{1}, out);  // keys only
    return out;
  };
  const auto take = [&](std::string_view response) {
    newest = std::max(newest, revision_of(response));
    wire::Reader fields{response};
    while (const auto field = fields.next()) {
      if (field->number != 2) continue;
      const Object object{field->bytes};
      revisions.at(object.number) = object.revision;
    }
    return true;
  };
  Loop loop;
  Calls pages{loop, endpoint, {std::string{kRangeMethod}, request, {}, 1, 2, take}};
  pages.set_limit((count() + kPage - 1) / kPage);
  loop.run_until([&] { return pages.is_idle(); });
  return newest;
}

}  // namespace quorate::bench
