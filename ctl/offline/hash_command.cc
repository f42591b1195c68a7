#include <algorithm>
#include <unordered_map>

#include <fmt/format.h>

#include "common/boltfile/file.h"
#include "common/crc32c.h"
#include "common/etcd_error.h"
#include "common/result.h"
#include "ctl/offline/commands.h"
#include "ctl/offline/snapshot_rows.h"
#include "ctl/offline/snapshot_source.h"
#include "ctl/shell/invocation.h"
#include "ctl/v3/output/formats.h"

namespace quorate::ctl::offline {
namespace {

struct KeysHash {
  std::uint32_t hash = 0;
  std::int64_t revision = 0;
  std::int64_t compacted = 0;  // a revision, or kNeverCompacted
};

v3::Report hash_report(const KeysHash& h) {
  json::Object object;
  object.add("hash", h.hash).add("hashRevision", h.revision).add("compactRevision", h.compacted);
  return {.table = Table{{"hash", "hash revision", "compact revision"},
                         {{fmt::format("{:x}", h.hash), std::to_string(h.revision),
                           std::to_string(h.compacted)}}},
          .json = object.text(),
          .fields = [h](v3::Fields& fields) {
            fields.add("Hash", h.hash).add("Hash revision", h.revision);
            fields.add("Compact revision", h.compacted);
          }};
}

constexpr std::int64_t kNeverCompacted = -1;

// The compacted revision. It includes a scheduled compaction, which a server would finish on
// opening the file.
Result<std::int64_t> compacted_revision(const boltfile::File& file) {
  const auto bucket = file.bucket("meta");
  if (!bucket) return bucket.error();
  std::int64_t compacted = kNeverCompacted;
  if (!*bucket) return compacted;
  for (const char* name : {"finishedCompactRev", "scheduledCompactRev"}) {
    const auto revision = (*bucket)->find(name);
    if (!revision) return revision.error();
    if (*revision) compacted = std::max(compacted, main_revision(**revision));
  }
  return compacted;
}

// The latest change of each key that exists at a revision.
struct Current {
  // Maps each key to its revision.
  std::unordered_map<std::string, std::string> changes;

  void add(const KeyChange& change) {
    if (change.is_deletion) {
      changes.erase(std::string{change.key});
    } else {
      changes[std::string{change.key}] = change.at;
    }
  }
  [[nodiscard]] bool has(const KeyChange& change) const {
    const auto found = changes.find(std::string{change.key});
    return found != changes.end() && found->second == change.at;
  }
};

template <class Visit>
Status for_each_change(const boltfile::File& file, std::int64_t last, Visit visit) {
  auto changes = KeyChanges::open(file);
  if (!changes) return changes.error();
  for (;;) {
    const auto change = changes->next();
    if (!change) return change.error();
    if (!*change || (last != 0 && (*change)->revision > last)) return {};
    visit(**change);
  }
}

// etcd's HashKV: equal for all members and files with the same history, whatever each has
// compacted.
// Hashes the history up to `revision`; 0 = all of it. The errors are the same as a server's:
// "mvcc: required revision has been compacted", "mvcc: required revision is a future revision".
Result<KeysHash> hash_keys(const boltfile::File& file, std::int64_t revision) {
  const auto compacted = compacted_revision(file);
  if (!compacted) return compacted.error();
  if (revision > 0 && revision < *compacted) {
    return Error{Code::out_of_range, std::string{etcd_error::kCompacted.words}};
  }
  const auto last = last_revision(file);
  if (!last) return last.error();
  const std::int64_t newest = std::max(*last, *compacted);
  if (revision > newest) {
    return Error{Code::out_of_range, std::string{etcd_error::kFutureRevision.words}};
  }
  Current at_end;
  Current at_compaction;
  const Status read = for_each_change(file, revision, [&](const KeyChange& change) {
    at_end.add(change);
    if (change.revision <= *compacted) at_compaction.add(change);
  });
  if (!read) return read.error();
  // As in etcd, a change at or below the compacted revision counts only if it is still its key's
  // latest change at the end. If no keys exist then, all that the compaction kept counts.
  const Current& kept = at_end.changes.empty() ? at_compaction : at_end;
  KeysHash hash{crc32c(0, "key"), revision == 0 ? newest : revision, *compacted};
  const Status hashed = for_each_change(file, revision, [&](const KeyChange& change) {
    const bool is_old = change.revision <= *compacted;
    if (is_old && !kept.has(change)) return;
    hash.hash = crc32c(crc32c(hash.hash, change.at), change.record);
  });
  if (!hashed) return hashed.error();
  return hash;
}

class HashKv final : public Command {
 public:
  explicit HashKv(const v3::OutputFlags& output)
      : Command{{.use = "hashkv <filename>",
                 .summary = "Print a hash of the keys' history in a snapshot file",
                 .description = "Prints a hash of the keys' history in a snapshot file. It equals "
                                "what `etcdctl endpoint hashkv` prints for the\nsame revision.",
                 .examples = "",
                 .group = Group::utility,
                 .arguments = {cli::Argument::path}}},
        output_{output} {
    flags().add("rev", revision_, "hash the history up to this revision; 0 = all of it");
    source_.add_to(flags());
  }

  [[nodiscard]] std::string check_args(const std::vector<std::string>& args) const override {
    return args.size() == 1 ? "" : wrong_args().text;
  }

  Outcome<> run(Invocation& invocation, const std::vector<std::string>& args) override {
    const auto printer = output_.printer(invocation.out, invocation.err);
    if (!printer) return printer.error();
    const auto file = open_checked(args[0], source_);
    if (!file) return Failure{kExitError, file.error().message};
    const auto hash = hash_keys(*file, revision_);
    if (!hash) return Failure{kExitError, hash.error().message};
    return (*printer)->print(hash_report(*hash));
  }

 private:
  const v3::OutputFlags& output_;
  std::int64_t revision_ = 0;
  SourceOptions source_;
};

}  // namespace

std::unique_ptr<Command> make_hashkv(const v3::OutputFlags& output) {
  return std::make_unique<HashKv>(output);
}

}  // namespace quorate::ctl::offline
