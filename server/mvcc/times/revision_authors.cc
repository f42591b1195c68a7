#include "server/mvcc/times/revision_authors.h"

#include <algorithm>
#include <utility>

#include "common/crc32c.h"
#include "common/ensure.h"
#include "common/wire.h"

namespace quorate::mvcc {
namespace {

constexpr auto kFirstUserCode = static_cast<std::size_t>(Author::Kind::user);

std::int64_t offset_in_block(Revision revision) {
  return revision.value() % RevisionAuthors::kBlockRevisions;
}

Revision block_of(Revision revision) {
  return Revision{revision.value() - offset_in_block(revision)};
}

std::uint32_t checksum_of_block(Revision first, std::string_view content) {
  return crc32c(crc32c(0, std::to_string(first.value())), content);
}

}  // namespace

// ---- One block

std::optional<RevisionAuthors::Block> RevisionAuthors::Block::decode(const AuthorRow& row) {
  std::string_view rest = row.bytes;
  const auto checksum = wire::take_varint(rest);
  if (checksum != checksum_of_block(row.first, rest)) return std::nullopt;
  const auto user_count = wire::take_varint(rest);
  if (!user_count || *user_count > kBlockRevisions) return std::nullopt;
  Block block;
  while (block.users.size() < *user_count) {
    const auto bytes = wire::take_varint(rest);
    if (!bytes || *bytes > rest.size()) return std::nullopt;
    block.users.emplace_back(rest.substr(0, *bytes));
    rest.remove_prefix(*bytes);
  }
  for (std::uint64_t end = 0; !rest.empty();) {
    const auto count = wire::take_varint(rest);
    const auto code = wire::take_varint(rest);
    if (!count || *count == 0 || *count > kBlockRevisions - end) return std::nullopt;
    if (!code || *code >= kFirstUserCode + *user_count) return std::nullopt;
    end += *count;
    block.runs.push_back({static_cast<std::uint16_t>(end), static_cast<std::uint16_t>(*code)});
  }
  return block;
}

std::string RevisionAuthors::Block::encode(Revision first) const {
  std::string content;
  wire::append_varint(users.size(), content);
  for (const std::string& user : users) {
    wire::append_varint(user.size(), content);
    content += user;
  }
  std::uint64_t begin = 0;
  for (const Run& run : runs) {
    wire::append_varint(run.end - begin, content);
    wire::append_varint(run.code, content);
    begin = run.end;
  }
  std::string bytes;
  wire::append_varint(checksum_of_block(first, content), bytes);
  return bytes + content;
}

std::size_t RevisionAuthors::Block::run_at(std::int64_t offset) const {
  const auto found = std::ranges::upper_bound(runs, offset, {}, &Run::end);
  return static_cast<std::size_t>(found - runs.begin());
}

Author RevisionAuthors::Block::author(std::size_t run) const {
  if (run == runs.size()) return {};
  const std::size_t code = runs[run].code;
  if (code < kFirstUserCode) return {static_cast<Author::Kind>(code)};
  return {Author::Kind::user, users[code - kFirstUserCode]};
}

void RevisionAuthors::Block::extend(std::int64_t end, Author author) {
  if (end <= size()) return;
  auto code = static_cast<std::size_t>(author.kind);
  if (author.kind == Author::Kind::user) {
    const auto known = std::ranges::find(users, author.user);
    code += static_cast<std::size_t>(known - users.begin());
    if (known == users.end()) users.emplace_back(author.user);
  }
  if (!runs.empty() && runs.back().code == code) runs.pop_back();
  runs.push_back({static_cast<std::uint16_t>(end), static_cast<std::uint16_t>(code)});
}

// ---- All blocks

void RevisionAuthors::restore(const std::vector<AuthorRow>& rows, Revision newest) {
  *this = {};
  for (const AuthorRow& row : rows) {
    const bool is_in_place =
        row.first >= Revision{} && row.first <= newest && offset_in_block(row.first) == 0;
    auto block = is_in_place ? Block::decode(row) : std::nullopt;
    if (!block) {
      changed_.push_back(row.first);
      continue;
    }
    // Other writes will make the revisions that the backend has lost.
    const std::int64_t last = newest.value() - row.first.value();
    if (block->size() - 1 > last) {
      block->runs.resize(block->run_at(last) + 1);
      block->runs.back().end = static_cast<std::uint16_t>(last + 1);
      changed_.push_back(row.first);
    }
    blocks_.insert_or_assign(blocks_.end(), row.first, std::move(*block));
  }
}

void RevisionAuthors::add(Revision revision, Author author) {
  const Revision first = block_of(revision);
  const std::int64_t offset = offset_in_block(revision);
  Block& block = blocks_.try_emplace(blocks_.end(), first)->second;
  ENSURE(block.size() <= offset);
  block.extend(offset, {});
  block.extend(offset + 1, author);
  if (changed_.empty() || changed_.back() != first) changed_.push_back(first);
}

Author RevisionAuthors::author_of(Revision revision) const {
  if (revision <= Revision{}) return {};
  const auto found = blocks_.find(block_of(revision));
  if (found == blocks_.end()) return {};
  return found->second.author(found->second.run_at(offset_in_block(revision)));
}

std::vector<AuthorRow> RevisionAuthors::take_changes() {
  std::vector<AuthorRow> rows;
  for (const Revision first : std::exchange(changed_, {})) {
    const auto found = blocks_.find(first);
    rows.push_back({first, found == blocks_.end() ? "" : found->second.encode(first)});
  }
  return rows;
}

// ---- Sweeping

void RevisionAuthors::sweep_slice(const KeyIndex& index, Revision compacted) {
  if (!sweep_ && compacted > considered_) begin_sweep(index, compacted);
  if (!sweep_) return;
  auto& is_used = sweep_->is_used;
  const bool is_done = sweep_->values.visit_slice(index, [&](Revision put) {
    const auto found = is_used.find(block_of(put));
    if (found == is_used.end()) return;
    const std::size_t run = blocks_.at(found->first).run_at(offset_in_block(put));
    if (run < found->second.size()) found->second[run] = true;
  });
  if (!is_done) return;
  for (const auto& [first, runs] : is_used) drop_unused(first, runs);
  kept_ = weight_before(considered_);
  sweep_.reset();
}

// add() never changes a block that ends before the compaction, so the runs keep their positions.
void RevisionAuthors::begin_sweep(const KeyIndex& index, Revision compacted) {
  considered_ = compacted;
  const auto keys = static_cast<std::size_t>(index.live_keys());
  if (weight_before(compacted) <= kept_ + keys / kKeysPerSweptSpan) return;
  sweep_ = Sweep{KeptValues{compacted}, {}};
  for (const auto& [first, block] : blocks_) {
    if (first >= block_of(compacted)) break;
    sweep_->is_used[first].resize(block.runs.size());
  }
}

void RevisionAuthors::drop_unused(Revision first, const std::vector<bool>& is_used) {
  Block& block = blocks_.at(first);
  Block rest;
  bool has_changed = false;
  for (std::size_t run = 0; run < is_used.size(); ++run) {
    rest.extend(block.runs[run].end, is_used[run] ? block.author(run) : Author{});
    has_changed = has_changed || (!is_used[run] && block.author(run) != Author{});
  }
  if (std::ranges::all_of(rest.runs, [](const Block::Run& run) { return run.code == 0; })) {
    blocks_.erase(first);
    changed_.push_back(first);
  } else if (has_changed) {
    block = std::move(rest);
    changed_.push_back(first);
  }
}

std::size_t RevisionAuthors::weight_before(Revision revision) const {
  constexpr std::size_t kBlockWeight = 8;
  constexpr std::size_t kRunsPerUnit = 6;
  std::size_t weight = 0;
  for (const auto& [first, block] : blocks_) {
    if (first >= block_of(revision)) break;
    weight += kBlockWeight + block.users.size() + block.runs.size() / kRunsPerUnit;
  }
  return weight;
}

}  // namespace quorate::mvcc
