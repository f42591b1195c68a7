// When revisions were made, as far as this member knows. It is not replicated state: no hash and no
// response of etcd's API depends on it.
//
// Each span names its last revision too. So a revision that was applied without a time, such as by
// etcd, lies in no span, and never takes the time of a neighbour.
//
// A revision without a time can still have a mark: a second by which it existed, such as that of
// the member's start. The mark tells the revision at the times from then to the next change.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <vector>

#include "server/mvcc/times/kept_values.h"
#include "server/mvcc/times/time_span.h"

namespace quorate::mvcc {

// Thread: main.
class RevisionTimes {
 public:
  // Replaces all spans. Leaves out those that are out of order, and the revisions after `newest`.
  void restore(const std::vector<TimeSpan>& spans, Revision newest);
  // Requires: the revision is later than all that have a time.
  void add(Revision revision, Second second);
  // Notes that the newest revision exists by now, unless it has a time or a mark.
  void mark(Revision newest, Second now);
  // Takes the times that this member lacks from another member's spans, up to `newest`.
  void learn(const std::vector<TimeSpan>& spans, Revision newest);

  [[nodiscard]] std::optional<Second> time_of(Revision revision) const;
  // The first revision from `from` on that has no time. It may not exist yet.
  [[nodiscard]] Revision first_unknown(Revision from) const;
  // The first spans that end at or after `from`.
  [[nodiscard]] std::vector<TimeSpan> spans_from(Revision from, std::size_t count_max) const;
  // The memory of all those spans.
  [[nodiscard]] std::size_t memory_bytes_from(Revision from) const {
    return (spans_.size() - count_before(from)) * sizeof(TimeSpan);
  }

  // The revision at the end of a second lies between these two. They differ if the revisions
  // between them have no time, or if the clock has shown that second twice.
  struct Bounds {
    Revision earliest;  // 0: perhaps a compacted revision
    Revision latest;

    friend bool operator==(const Bounds&, const Bounds&) = default;
  };
  struct Present {
    Revision compacted;
    Revision newest;
    Second now;
  };
  [[nodiscard]] Bounds revision_at(Second second, const Present& present) const;

  // Forgets the times of compacted revisions, except of those that wrote a value that is still in
  // the index. It walks the index in slices, so call it regularly.
  void sweep_slice(const KeyIndex& index, Revision compacted);

  // The changes that the backend has not been given yet. Marks alone are not worth a write.
  [[nodiscard]] bool has_changes() const { return !changes_.empty(); }
  [[nodiscard]] std::vector<TimeChange> take_changes();

 private:
  struct Sweep {
    KeptValues values;
    std::vector<bool> is_used;  // for each span that ends before the compaction
  };
  struct Mark {
    Revision revision;
    Second second;
  };

  // The number of spans that end before the revision.
  [[nodiscard]] std::size_t count_before(Revision revision) const;
  // Appends the parts of the span that lie in no span of this member.
  void find_unknown_parts(TimeSpan span, std::vector<TimeSpan>& parts) const;
  void drop_unused(const std::vector<bool>& is_used);

  std::deque<TimeSpan>
      spans_;  // ascending by revision; a clock that steps back disorders the times
  std::vector<TimeChange> changes_;
  std::vector<Mark> marks_;  // ascending
  bool have_marks_changed_ = false;
  std::optional<Sweep> sweep_;
  std::size_t kept_ = 0;  // by the last sweep
};

}  // namespace quorate::mvcc
