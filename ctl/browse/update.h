// --diff and --prune, which `import` and `cp` share. The source's keys are compared with the stored
// ones at one revision. The result is printed as by `diff`, or carried out as by `undo`.
//
// Nothing is written before the whole source and the whole prefix have been read. Each write needs
// its key to be unchanged since then, and the deletions come last. A transaction guards only the
// keys that it writes, so a prune reads the prefix again afterwards.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "ctl/browse/browse_command.h"
#include "ctl/browse/diff_printer.h"
#include "ctl/writes/plan.h"

namespace quorate::ctl::browse {

struct UpdateFlags {
  bool prunes = false;
  bool is_diff = false;
  bool is_confirmed = false;

  void add_to(FlagSet& flags);
  [[nodiscard]] bool is_set() const { return prunes || is_diff; }
  // Returns what is wrong with the flags for this destination, or an empty string.
  [[nodiscard]] std::string mistake(const std::string& prefix, bool is_dry_run) const;
};

class Update {
 public:
  struct Options {
    UpdateFlags flags;
    Scope scope;  // of the destination
    bool is_dry_run = false;
    const char* verb = "import";
    const char* done = "imported";
    const char* source = "source";  // what messages call it
    // Is asked before each deletion of a prune. False keeps the key; an error refuses the plan.
    std::function<Result<bool>(const std::string& key)> may_delete{};
    const char* spared_for = "a lease";  // the reasons for keeping a key
  };
  // `context` and `store` must outlive the update.
  Update(v3::Context& context, Store& store, Style style, Options options);

  [[nodiscard]] View& view() { return view_; }
  [[nodiscard]] const writes::Totals& totals() const { return totals_; }

  // Takes the source's keys in ascending order, and reads the stored ones. That needs the
  // permission to read the whole scope. Call end_source() after the last key.
  Status add(const Entry& wanted);
  // In place of add(): the stored key of this name stays as it is.
  Status skip(const std::string& key);
  Status end_source();
  // For a caller that has read the stored key itself.
  Status add_pair(const Difference& pair);

  // Ends the differences, or shows the plan, asks and writes. The summary gets `remark`, or in JSON
  // the members of `sums`. `root` has the global flags.
  Outcome<> finish(const cli::Command& root, const std::string& remark = {},
                   json::Object sums = json::Object{});

 private:
  // Prunes the stored keys before `key`. Returns the stored `key`, or null.
  Result<const Entry*> advance_to(const std::string& key);
  [[nodiscard]] Result<bool> may_delete(const Entry& present) const;
  Status prune(const Entry& present);
  [[nodiscard]] Status check_deletions() const;
  [[nodiscard]] std::string plan_text() const;
  Status confirm_and_write();
  Status complete_plan();
  Status write();
  Status expect(const std::string& key, const Entry* wanted);
  Result<std::string> first_differing_key();
  void print_result(const Status& written, const std::string& remark, json::Object& sums);

  v3::Context& context_;
  Store& store_;
  const Style style_;
  const Options options_;
  View view_{store_};
  Cursor stored_{view_, options_.scope};
  v3::Decoder decoder_;
  DiffPrinter printer_{context_.out(), style_, Values::shown, decoder_};
  ProgressLine progress_{context_.err()};
  const std::string directory_;
  writes::Plan plan_{directory_, v3::TxnOrder::keys_first};
  Spool deletions_{directory_};  // they join the plan after all other steps
  Spool expected_{directory_};   // each key of the source, after its fingerprint
  writes::Totals totals_;
  std::string listed_puts_;
  std::string listed_deletions_;
  Status refusal_;  // the first error of `may_delete`
  std::int64_t unchanged_ = 0;
  std::int64_t spared_ = 0;
  std::int64_t done_ = 0;
  std::int64_t undo_revision_ = 0;  // 0 until something may have been written
};

}  // namespace quorate::ctl::browse
