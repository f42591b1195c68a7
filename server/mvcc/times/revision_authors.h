// Who made each revision. Like the times, this is not replicated state: no hash and no response of
// etcd's API depends on it.
//
// Users may alternate with each revision. So the authors are packed into blocks of 512 revisions,
// and a commit writes one row for each block, not one for each put. A row's bytes are varints:
//
//   crc    users    (size name)...    (count code)...
//
// Each pair of count and code is a run of revisions with one author. The code is an Author::Kind,
// or Kind::user plus the index of a name. The CRC covers the rest and the block's first revision.
// A row that fails it is dropped. Revisions that were stored without an author are in no run, or in
// an unknown one. So an author may be unknown, but it is never wrong.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/mvcc/times/author_row.h"
#include "server/mvcc/times/kept_values.h"

namespace quorate::mvcc {

struct Author {
  // The numbers are stored.
  enum class Kind : std::uint8_t { unknown = 0, no_auth = 1, expiry = 2, user = 3 };
  Kind kind = Kind::unknown;
  std::string_view user{};

  friend bool operator==(const Author&, const Author&) = default;
};

// Thread: main.
class RevisionAuthors {
 public:
  static constexpr std::int64_t kBlockRevisions = 512;

  // Replaces all authors. Drops corrupt rows, and the revisions after `newest`.
  void restore(const std::vector<AuthorRow>& rows, Revision newest);
  // Requires: the revision is later than all that have an author.
  void add(Revision revision, Author author);
  // The name is valid until the next change.
  [[nodiscard]] Author author_of(Revision revision) const;

  // Forgets the authors of compacted revisions, except of those that wrote a value that is still in
  // the index. It walks the index in slices, so call it regularly.
  void sweep_slice(const KeyIndex& index, Revision compacted);

  // The changes that the backend has not been given yet.
  [[nodiscard]] bool has_changes() const { return !changed_.empty(); }
  [[nodiscard]] std::vector<AuthorRow> take_changes();

 private:
  struct Block {
    struct Run {
      std::uint16_t end;  // the offset after its last revision
      std::uint16_t code;
    };
    std::vector<std::string> users;
    std::vector<Run> runs;

    [[nodiscard]] static std::optional<Block> decode(const AuthorRow& row);
    [[nodiscard]] std::string encode(Revision first) const;
    [[nodiscard]] std::int64_t size() const { return runs.empty() ? 0 : runs.back().end; }
    [[nodiscard]] std::size_t run_at(std::int64_t offset) const;  // runs.size() beyond the end
    [[nodiscard]] Author author(std::size_t run) const;
    // Gives the offsets from size() up to `end` to the author.
    void extend(std::int64_t end, Author author);
  };
  struct Sweep {
    KeptValues values;
    std::map<Revision, std::vector<bool>> is_used;  // for each run of each compacted block
  };

  void begin_sweep(const KeyIndex& index, Revision compacted);
  void drop_unused(Revision first, const std::vector<bool>& is_used);
  // Of the blocks that end before the revision, in units of about the size of a TimeSpan.
  [[nodiscard]] std::size_t weight_before(Revision revision) const;

  std::map<Revision, Block> blocks_;  // by their first revisions
  std::vector<Revision> changed_;     // blocks; may have duplicates
  std::optional<Sweep> sweep_;
  Revision considered_;   // the last compaction that begin_sweep() has seen
  std::size_t kept_ = 0;  // the weight that the last sweep has left
};

}  // namespace quorate::mvcc
