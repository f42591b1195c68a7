#include "ctl/v3/output/decoding.h"

#include <algorithm>
#include <cerrno>
#include <ostream>
#include <unistd.h>

#include <fmt/format.h>

#include "common/text/go_text.h"
#include "common/text/utf8.h"
#include "ctl/shell/environment.h"
#include "ctl/shell/io/hint.h"
#include "ctl/shell/io/terminal.h"
#include "ctl/v3/client/kube_objects.h"

namespace quorate::ctl::v3 {
namespace {

constexpr std::size_t kDistinctWarningsMax = 1000;

// Two ways to save and put back an object also spoil its first bytes. Returns null for other
// values.
const char* spoilage_of(std::string_view value) {
  const std::size_t line_end = value.starts_with('/') ? value.find('\n') : std::string_view::npos;
  if (line_end != std::string_view::npos && kube::is_binary(value.substr(line_end + 1))) {
    return "a line with a key precedes the object, as `get` prints it";
  }
  // The envelope begins: tag, size, tag, size, apiVersion, the tag of the kind.
  if (value.starts_with("k8s\n") && value.size() > 7 && value[5] == '\n') {
    const std::size_t kind_at = std::size_t{7} + static_cast<unsigned char>(value[6]);
    if (kind_at < value.size() && value[kind_at] == '\x12') {
      return "the object has lost its zero bytes, as in a shell's $(...)";
    }
  }
  return nullptr;
}

// For a value that begins like no object. Under Kubernetes' default prefix, any binary value or
// remnant of an object's JSON counts. Elsewhere, the rest of the envelope must prove it.
bool is_corrupt_object(std::string_view key, std::string_view value) {
  if (!key.starts_with(kRegistry)) {
    return value.size() > 4 && value[4] == '\n' &&
           kube::is_intact_envelope(std::string{"k8s\0", 4}.append(value.substr(4)));
  }
  const auto is_control = [](unsigned char c) { return c < '\t' || (c > '\r' && c < ' '); };
  const auto has = [&](std::string_view part) {
    return value.find(part) != std::string_view::npos;
  };
  return !is_utf8(value) || std::ranges::any_of(value, is_control) || has(R"("kind":)") ||
         has(R"("metadata":)");
}

// Other programs also store CBOR, and nothing shows where ciphertext ends.
bool has_checkable_end(std::string_view value) {
  if (!kube::is_binary(value)) return false;
  const kube::Form form = kube::form_of(value);
  return form == kube::Form::protobuf ||
         (form == kube::Form::cbor && value.find("apiVersion") != std::string_view::npos);
}

bool is_whole_object(std::string_view value) {
  if (kube::form_of(value) != kube::Form::cbor) return kube::is_intact_envelope(value);
  const auto decoded = kube::decode(value);
  return decoded || decoded.error().code != Code::data_loss;
}

// Scripts for etcdctl check encryption at rest by searching the stored bytes for a password, often
// through `kubectl exec -it`. They would not find the password's base64 in a document.
bool may_decode_unasked() {
  return !std::string_view{program_invocation_short_name}.starts_with("etcd");
}

}  // namespace

bool Decoder::takes(std::string_view value) const {
  if (mode_ == Mode::asked) return kube::form_of(value) != kube::Form::other;
  return mode_ == Mode::terminal && kube::is_binary(value);
}

void Decoder::warn_once(std::string_view key, const std::string& warning) {
  if (warnings_.size() >= kDistinctWarningsMax || !warnings_.insert(warning).second) return;
  *err_ << fmt::format("Warning: {}: {}\n", go_quoted(key), warning);
}

std::optional<std::string> Decoder::document(std::string_view key, std::string_view value,
                                             std::int64_t revision) {
  options_.is_for_diff = true;
  return decode(key, value, revision);
}

std::optional<std::string> Decoder::decode(std::string_view key, std::string_view value,
                                           std::int64_t revision) {
  const char* spoilage = is_on() ? spoilage_of(value) : nullptr;
  if (spoilage == nullptr && !takes(value)) {
    if (mode_ != Mode::asked || !is_corrupt_object(key, value)) return std::nullopt;
    spoilage = "it is not a Kubernetes object, or its first bytes are corrupt";
  }
  if (mode_ == Mode::terminal && !may_decode_unasked()) {
    if (wants_notes(*err_)) *err_ << "`get --decode` shows Kubernetes' objects as YAML.\n";
    mode_ = Mode::off;
    return std::nullopt;
  }
  options_.resource_version = has_resource_versions_ ? revision : 0;
  auto decoded = kube::decode(value, options_);
  if (!decoded) {
    ++broken_count_;
    *err_ << fmt::format("cannot decode {} of revision {}: {}\n", go_quoted(key), revision,
                         spoilage != nullptr ? spoilage : decoded.error().message);
    return std::nullopt;
  }
  for (const std::string& warning : decoded->warnings) warn_once(key, warning);
  if (mode_ == Mode::terminal && decoded->text.find("\nkind: Secret\n") != std::string::npos) {
    *err_ << fmt::format(
        "Warning: the Secret {} of revision {} is not encrypted. Its data is only shown in "
        "base64.\n",
        go_quoted(key), revision);
  }
  return std::move(decoded->text);
}

void Decoder::replace_value(mvccpb::KeyValue& kv) {
  const std::int64_t broken_before = broken_count_;
  options_.is_for_diff = false;
  auto text = decode(kv.key(), kv.value(), kv.mod_revision());
  if (broken_count_ > broken_before) {
    kv.set_value(mode_ == Mode::asked ? std::string{} : go_quoted(kv.value()));
    return;
  }
  const bool is_document = text.has_value();
  if (text) {
    text->pop_back();  // the printer ends the line
    kv.set_value(std::move(*text));
  } else if (mode_ == Mode::asked && kv.version() > 0 && kv.key().starts_with(kRegistry)) {
    *err_ << fmt::format("Warning: {} is not a Kubernetes object\n", go_quoted(kv.key()));
  }
  if (is_separating_ && was_document_ && (is_document || *was_document_)) {
    kv.mutable_value()->insert(0, "---\n");
  }
  was_document_ = is_document;
}

Outcome<> Decoder::print(const pb::RangeResponse& response, Printer& printer) {
  if (!is_on()) return printer.get(response);
  pb::RangeResponse one;
  mvccpb::KeyValue& shown = *one.add_kvs();
  for (const mvccpb::KeyValue& kv : response.kvs()) {
    shown = kv;
    replace_value(shown);
    if (auto printed = printer.get(one); !printed) return printed;
  }
  return {};
}

Outcome<> Decoder::finish() const {
  if (mode_ != Mode::asked || broken_count_ == 0) return {};
  return Failure{kExitError,
                 fmt::format("{} {} cannot be decoded. `history KEY` shows the earlier values",
                             broken_count_, broken_count_ == 1 ? "object" : "objects")};
}

DecodeFlags::DecodeFlags(Command& command) : command_{command} {
  command.add_flag({.name = "decode",
                    .help = "show Kubernetes objects as YAML; --decode=json shows JSON, and "
                            "--decode=false disables decoding even on a terminal",
                    .set = [this](std::string_view text) { return set(text); },
                    .text = [this] { return std::string{format_ ? "true" : "false"}; }});
  FlagSet{command}.add("show-managed-fields", shows_managed_fields_,
                       "decode, and keep the objects' managedFields");
}

Status DecodeFlags::set(std::string_view text) {
  is_refused_ = text == "false";
  format_.reset();
  if (text == "true" || text == "yaml") format_ = kube::Format::yaml;
  if (text == "json") format_ = kube::Format::json;
  if (format_ || is_refused_) return {};
  return Error{Code::invalid_argument, "choose yaml, json or false"};
}

Outcome<> DecodeFlags::check_range(const std::vector<std::string>& keys) const {
  if (!format_ || keys.size() < 2) return {};
  for (const std::string& word : keys) {
    if (word == "json" || word == "yaml") return bad_args("write --decode=" + word + ", with '='");
  }
  return {};
}

Outcome<Decoder> DecodeFlags::decoder(const OutputFlags& output, std::ostream& err) const {
  std::string obstacle;
  const auto source_of = [&](const std::string& name) {
    const auto flag = command_.find_flag("--" + name);
    if (flag && flag->was_given) return "--" + name;
    return "the variable " + variable_name(name) + " or " + default_variable_name(name);
  };
  if (output.write_out != "simple") {
    obstacle = source_of("write-out") + "; --decode=json prints JSON";
  }
  if (output.hex) obstacle = source_of("hex");
  for (const char* name : {"--raw", "--keys-only", "--count-only"}) {
    const auto flag = command_.find_flag(name);
    if (flag && flag->text() == "true") obstacle = name;
  }
  if (is_refused_) obstacle = "--decode=false";
  const kube::Options options{.format = format_.value_or(kube::Format::yaml),
                              .shows_managed_fields = shows_managed_fields_};
  if (!is_asked()) {
    const bool is_seen = obstacle.empty() && is_terminal(STDOUT_FILENO);
    return Decoder{is_seen ? Decoder::Mode::terminal : Decoder::Mode::off, options, err};
  }
  if (obstacle.empty()) return Decoder{Decoder::Mode::asked, options, err};
  return bad_args(fmt::format("{} prints values as documents: omit {}",
                              format_ ? "--decode" : "--show-managed-fields", obstacle));
}

Status check_envelope(std::string_view value, std::ostream& err) {
  if (const char* const spoilage = spoilage_of(value)) {
    err << "Warning: Kubernetes cannot read this value: " << spoilage
        << ". Save it with `get --raw`, and store it with `put --file`.\n";
  }
  if (!has_checkable_end(value) || is_whole_object(value)) return {};
  for (const std::string_view end : {"\n", "\r\n"}) {
    if (!value.ends_with(end)) continue;
    if (!is_whole_object(value.substr(0, value.size() - end.size()))) continue;
    return Error{
        Code::invalid_argument,
        fmt::format("the value is a Kubernetes object and a line end, so Kubernetes could no "
                    "longer list that kind. `get --print-value-only` and editors add a line end: "
                    "save the value with `get --raw`, or cut the end off with `head -c -{}`",
                    end.size())};
  }
  err << "Warning: the value begins like a Kubernetes object, but its envelope is broken. "
         "Kubernetes cannot read it.\n";
  return {};
}

}  // namespace quorate::ctl::v3
