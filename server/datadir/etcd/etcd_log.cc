#include "server/datadir/etcd/etcd_log.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "common/wire.h"
#include "common/wire_fields.h"

namespace quorate::datadir::etcd {
namespace {

// Raft counts on from these numbers without checking for an overflow.
constexpr std::uint64_t kCounterMax = std::uint64_t{1} << 62;

// Fields 1 to 3 of a message as numbers, and field 4 as bytes. All of the WAL's messages fit this.
struct Fields {
  std::array<std::uint64_t, 3> numbers{};
  std::string_view bytes;

  [[nodiscard]] std::uint64_t number(std::uint32_t field) const { return numbers[field - 1]; }
};

std::optional<Fields> fields_of(std::string_view message) {
  Fields fields;
  wire::Reader reader{message};
  while (const auto field = reader.next()) {
    if (field->number == wire::Entry::kData) fields.bytes = field->bytes;
    if (field->number >= 1 && field->number <= 3) fields.numbers[field->number - 1] = field->value;
  }
  return reader.is_valid() ? std::optional{fields} : std::nullopt;
}

Error unreadable_record(const char* kind) {
  return {Code::data_loss, std::string{"the record of "} + kind + " cannot be read"};
}

std::string entry_text(Index index) {
  return "entry " + std::to_string(index.value());
}

}  // namespace

Result<std::vector<RecordReader::File>> log_files(Disk& disk, const std::filesystem::path& dir) {
  std::vector<RecordReader::File> files;
  const auto items = disk.list(dir);
  if (!items && items.error().code == Code::not_found) return files;
  if (!items) return items.error();
  for (const DirItem& item : *items) {
    if (log_file_sequence(item.name)) files.push_back({dir / item.name, item.bytes});
  }
  if (!files.empty()) files.back().is_last = true;
  return files;
}

Result<EtcdLog> EtcdLog::read(Disk& disk, const std::filesystem::path& dir,
                              FunctionRef<Status(std::uint64_t bytes)> progress) {
  const auto files = log_files(disk, dir);
  if (!files) return files.error();
  if (files->empty()) return Error{Code::not_found, dir.string() + " contains no etcd WAL"};
  EtcdLog log{disk};
  std::optional<std::uint32_t> checksum;
  std::uint64_t bytes = 0;
  for (const RecordReader::File& file : *files) {
    log.files_.push_back({file, log.position_});
    auto reader = RecordReader::open(disk, file, checksum);
    if (!reader) return reader.error();
    if (const Status read = log.read_file(*reader); !read) return read.error();
    checksum = reader->checksum();
    if (const Status go_on = progress(bytes += file.bytes); !go_on) return go_on.error();
  }
  if (!log.identity_) return log.corruption("it does not name its member");
  std::erase_if(log.snapshots_,
                [&](const Snapshot& each) { return each.index > log.hard_state_.commit; });
  if (log.snapshots_.empty()) return log.corruption("the file with its newest snapshot is missing");
  std::ranges::sort(log.snapshots_, std::greater{}, [](const Snapshot& each) {
    return std::pair{each.index, each.position};
  });
  return log;
}

Error EtcdLog::corruption(const std::string& what) const {
  return {Code::data_loss,
          "the WAL in " + files_.front().file.path.parent_path().string() + " is corrupt: " + what};
}

Status EtcdLog::read_file(RecordReader& reader) {
  for (;;) {
    const auto record = reader.next();
    if (!record) return record.error();
    if (!*record) break;
    if (const Status taken = take(**record); !taken)
      return reader.corruption(taken.error().message);
  }
  is_torn_ = reader.is_torn();
  return {};
}

Status EtcdLog::take(const Record& record) {
  if (record.type == RecordType::identity) return take_identity(record.data);
  if (record.type == RecordType::entry) return take_entry(record.data);
  if (record.type == RecordType::snapshot) return take_snapshot(record.data);
  if (record.type != RecordType::hard_state) return {};
  const auto fields = fields_of(record.data);
  if (!fields) return unreadable_record("a term and vote");
  const auto [term, vote, commit] = fields->numbers;
  if (term > kCounterMax || commit > kCounterMax) return unreadable_record("a term and vote");
  hard_state_ = {Term{term}, MemberId{vote}, Index{commit}};
  return {};
}

Status EtcdLog::take_identity(std::string_view data) {
  const auto fields = fields_of(data);
  const auto [member, cluster, unused] = fields.value_or(Fields{}).numbers;
  if (member == 0) return unreadable_record("the member's id");
  const wal::Identity identity{ClusterId{cluster}, MemberId{member}};
  if (identity_ && *identity_ != identity) {
    return Error{Code::data_loss, "the file belongs to another member than the previous file"};
  }
  identity_ = identity;
  return {};
}

// An entry replaces the entry with its index, and all later ones (Raft §5.3).
Status EtcdLog::take_entry(std::string_view data) {
  const auto fields = fields_of(data);
  if (!fields) return unreadable_record("an entry");
  const Term term{fields->number(wire::Entry::kTerm)};
  const Index index{fields->number(wire::Entry::kIndex)};
  const bool is_valid = fields->number(wire::Entry::kType) <= 2 && term != Term{} &&
                        index != Index{} && term.value() <= kCounterMax &&
                        index.value() <= kCounterMax;
  if (!is_valid) return unreadable_record("an entry");
  while (!runs_.empty() && runs_.back().first >= index) runs_.pop_back();
  if (!runs_.empty()) runs_.back().last = std::min(runs_.back().last, index.prev());
  const bool extends_run = !runs_.empty() && runs_.back().last == index.prev() &&
                           runs_.back().term == term &&
                           runs_.back().position_of(index) == position_;
  if (extends_run) {
    runs_.back().last = index;
  } else {
    runs_.push_back({index, index, term, position_});
  }
  ++position_;
  return {};
}

Status EtcdLog::take_snapshot(std::string_view data) {
  const auto fields = fields_of(data);
  if (!fields) return unreadable_record("a snapshot");
  const auto [last_index, last_term, unused] = fields->numbers;
  if (last_term > kCounterMax) return unreadable_record("a snapshot");
  const Index index{last_index};
  const Term term{last_term};
  const Run* const run = run_of(index);
  snapshots_.push_back({index, term, position_++, run != nullptr && run->term != term});
  return {};
}

// Example for `replaces_log`: a deposed leader has the entries 50 to 100 of term 2, which nobody
// else has. It gets a snapshot at entry 80 of term 3. The entries 81 to 100 are still in the file.
Status EtcdLog::start_after(const Snapshot& snapshot) {
  start_ = snapshot;
  std::erase_if(runs_, [&](const Run& run) {
    return run.last <= start_.index || (start_.replaces_log && run.position < start_.position);
  });
  Index last = start_.index;
  Term term = start_.term;
  for (const Run& run : runs_) {
    if (run.first > last.next()) return corruption(entry_text(last.next()) + " is missing");
    if (run.term < term) return corruption("the term decreases at " + entry_text(last.next()));
    last = run.last;
    term = run.term;
  }
  if (hard_state_.commit <= last) return {};
  return corruption("it ends at " + entry_text(last) + ", but " + entry_text(hard_state_.commit) +
                    " is committed");
}

Index EtcdLog::last_index() const {
  return runs_.empty() ? start_.index : runs_.back().last;
}

const EtcdLog::Run* EtcdLog::run_of(Index index) const {
  const auto run = std::ranges::lower_bound(runs_, index, {}, &Run::last);
  return run != runs_.end() && run->first <= index ? &*run : nullptr;
}

std::optional<Term> EtcdLog::term_at(Index index) const {
  if (index == start_.index) return start_.term;
  const Run* const run = index > start_.index ? run_of(index) : nullptr;
  return run == nullptr ? std::nullopt : std::optional{run->term};
}

// Requires: the WAL has that entry.
std::size_t EtcdLog::file_of(Index index) const {
  const std::uint64_t position = run_of(index)->position_of(index);
  const auto after = std::ranges::upper_bound(files_, position, {}, &File::position);
  return static_cast<std::size_t>(after - files_.begin()) - 1;
}

std::uint64_t EtcdLog::bytes_after(Index index) const {
  if (index >= last_index()) return 0;
  std::uint64_t bytes = 0;
  for (auto n = file_of(index.next()); n < files_.size(); ++n) bytes += files_[n].file.bytes;
  return bytes;
}

Status EtcdLog::read_entries(Index after, Index last, FunctionRef<Status(raft::Entry)> take) const {
  for (Index wanted = after.next(); wanted <= last;) {
    ENSURE(wanted > start_.index && last <= last_index());
    const File& file = files_[file_of(wanted)];
    auto reader = RecordReader::open(*disk_, file.file, {});
    if (!reader) return reader.error();
    for (auto position = file.position; wanted <= last && &files_[file_of(wanted)] == &file;) {
      const auto record = reader->next();
      if (!record) return record.error();
      if (!*record) return reader->corruption("it was changed while it was read");
      const RecordType type = (*record)->type;
      if (type != RecordType::entry && type != RecordType::snapshot) continue;
      const Run& run = *run_of(wanted);
      if (position++ != run.position_of(wanted)) continue;
      const auto fields = fields_of((*record)->data);
      if (!fields || Index{fields->number(wire::Entry::kIndex)} != wanted) {
        return reader->corruption("it was changed while it was read");
      }
      const auto entry_type = static_cast<raft::EntryType>(fields->number(wire::Entry::kType));
      const Status taken = take({run.term, wanted, entry_type, SharedBytes{fields->bytes}});
      if (!taken) return taken;
      wanted = wanted.next();
    }
  }
  return {};
}

}  // namespace quorate::datadir::etcd
