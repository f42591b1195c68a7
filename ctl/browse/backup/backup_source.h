// A backup as a source. It responds as a server would, without the users and the member's ids.
#pragma once

#include <deque>
#include <string>

#include "ctl/browse/backup/backup_state.h"
#include "ctl/v3/output/printer.h"

namespace quorate::ctl::browse {

class BackupSource final : public Source {
 public:
  // `err` must outlive this object.
  BackupSource(offline::ReaderOptions options, std::ostream& err)
      : reader_{std::move(options), err}, err_{err} {}
  [[nodiscard]] offline::BackupReader& reader() { return reader_; }

  // As select(), for a command without a TimeFlag.
  Result<std::int64_t> load(const Scope& scope, offline::StateQuery query);
  // The state that was selected last. Revision 0 in a request means this one.
  [[nodiscard]] const BackupState& state() const { return states_.back(); }
  // The response to any range, in pages. Each page has the `count` and `more` of the whole
  // response.
  using TakePart = FunctionRef<Outcome<>(pb::RangeResponse& page, v3::PagePlace place)>;
  Outcome<> stream(const pb::RangeRequest& request, TakePart take) const;

  // Call one of these if the last read has found nothing. They print to a pipe too, because a wrong
  // argument must not look like a backup without data. report_empty() includes the hint.
  void report_empty() const;
  void report_empty(const std::string& text) const;
  void hint_at_v2() const;

  Result<std::int64_t> select(const Scope& scope, const v3::TimeFlag& time,
                              std::int64_t revision) override;
  Result<std::int64_t> readable_revision(std::int64_t revision, const std::string& prefix) override;
  // Returns only the first page.
  Result<pb::RangeResponse> range(const pb::RangeRequest& request) override;
  Outcome<std::int64_t> read_range(const pb::RangeRequest& request, const TakePage& take) override;
  Result<pb::TxnResponse> ranges(const pb::TxnRequest& reads) override;
  Result<std::optional<quoratepb::ListResponse>> list(
      const quoratepb::ListRequest& request) override;
  Result<std::int64_t> mod_time(const std::string& key, std::int64_t mod_revision) override;
  Result<std::int64_t> seconds_left(std::int64_t lease) override;
  void warn_of_hidden_keys(const std::string&, std::ostream&) override {}
  // These two are in backup_changes.cc.
  Result<Coverage> visit_changes(const Span& span, VisitChange visit) override;
  Result<Coverage> visit_history(const std::string& key, std::int64_t limit,
                                 VisitEvent visit) override;

 private:
  [[nodiscard]] Result<const BackupState*> state_at(std::int64_t revision) const;
  [[nodiscard]] std::string scratch() const {
    return reader_.options().source.scratch_directory().string();
  }

  [[nodiscard]] bool has_selected_keys() const;

  offline::BackupReader reader_;
  std::ostream& err_;
  Scope scope_;  // of the last read
  std::deque<BackupState> states_;
};

}  // namespace quorate::ctl::browse
