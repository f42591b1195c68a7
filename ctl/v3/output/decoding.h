// --decode: Kubernetes' objects as documents. A terminal gets the binary ones so without the flag.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/kube/decode.h"
#include "ctl/shell/command.h"
#include "ctl/v3/output/output_flags.h"

namespace quorate::ctl::v3 {

// Decodes the values of one run of a command, and names the broken ones on standard error.
class Decoder {
 public:
  enum class Mode : std::uint8_t { off, terminal, asked };
  // `err` must outlive this object.
  Decoder(Mode mode, const kube::Options& options, std::ostream& err)
      : mode_{mode}, options_{options}, err_{&err} {}

  [[nodiscard]] bool is_on() const { return mode_ != Mode::off; }
  // Gives each document its key's revision as resourceVersion. That is for the present state only:
  // with an old one, `kubectl apply` could not put the document over the object.
  void add_resource_versions() { has_resource_versions_ = true; }
  // For output without keys, in which YAML needs "---" between documents.
  void separate_documents() { is_separating_ = options_.format == kube::Format::yaml; }

  // In the layout for a diff. Nothing if the value is broken, or is not to be decoded.
  std::optional<std::string> document(std::string_view key, std::string_view value,
                                      std::int64_t revision);
  // Puts the text for the simple printer in the place of the value.
  void replace_value(mvccpb::KeyValue& kv);
  // As printer.get(), with one document in memory at a time.
  Outcome<> print(const pb::RangeResponse& response, Printer& printer);
  // Fails if --decode has met a broken object.
  [[nodiscard]] Outcome<> finish() const;

 private:
  [[nodiscard]] bool takes(std::string_view value) const;
  std::optional<std::string> decode(std::string_view key, std::string_view value,
                                    std::int64_t revision);
  void warn_once(std::string_view key, const std::string& warning);

  Mode mode_;
  kube::Options options_;
  std::ostream* err_;
  bool has_resource_versions_ = false;
  bool is_separating_ = false;
  std::optional<bool> was_document_;  // of the last value that was printed
  std::set<std::string> warnings_;
  std::int64_t broken_count_ = 0;
};

class DecodeFlags {
 public:
  // Adds the flags to the command, which owns this object.
  explicit DecodeFlags(Command& command);
  DecodeFlags(const DecodeFlags&) = delete;
  DecodeFlags& operator=(const DecodeFlags&) = delete;

  [[nodiscard]] bool is_asked() const { return format_ || shows_managed_fields_; }
  // In `get KEY --decode json`, the last word would be the end of a range.
  [[nodiscard]] Outcome<> check_range(const std::vector<std::string>& keys) const;
  // Fails if the command line asks for documents, and also for an output without them.
  [[nodiscard]] Outcome<Decoder> decoder(const OutputFlags& output, std::ostream& err) const;

 private:
  Status set(std::string_view text);

  const Command& command_;
  std::optional<kube::Format> format_;
  bool is_refused_ = false;  // --decode=false
  bool shows_managed_fields_ = false;
};

// For a value that is about to be stored. Fails if it is a binary Kubernetes object and a newline,
// and warns on `err` if its envelope is broken in another way.
Status check_envelope(std::string_view value, std::ostream& err);

}  // namespace quorate::ctl::v3
