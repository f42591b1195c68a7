#include "common/boltfile/file_writer.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/boltfile/format.h"
#include "common/boltfile/meta.h"
#include "common/boltfile/page_buffer.h"
#include "common/boltfile/tree_shape.h"
#include "common/ensure.h"

namespace quorate::boltfile {
namespace {

// Writes one tree, page after page, as its pairs come.
class TreeWriter {
 public:
  // `next_page`: the id of the first page written; ids count up from there.
  TreeWriter(std::uint32_t page_bytes, PageId next_page)
      : page_bytes_{page_bytes}, next_page_{next_page}, shape_{page_bytes} {}

  // Requires: keys ascend. Appends to `out` the pages that this pair completes.
  void add(std::uint32_t flags, std::string_view key, std::string_view value, std::string& out);
  void finish(std::string& out);

  [[nodiscard]] PageId next_page() const { return next_page_; }
  [[nodiscard]] PageId root() const { return root_; }  // after finish()

 private:
  void write(const ClosedPage& page, std::string& out);

  std::uint32_t page_bytes_;
  PageId next_page_;
  PageId root_ = 0;
  TreeShape shape_;
  LeafBuffer leaf_;
  std::vector<BranchBuffer> branches_;  // level 1 and up
};

void TreeWriter::add(std::uint32_t flags, std::string_view key, std::string_view value,
                     std::string& out) {
  shape_.add(key.size(), value.size(), [&](const ClosedPage& page) { write(page, out); });
  leaf_.add(flags, key, value);
}

void TreeWriter::finish(std::string& out) {
  shape_.finish([&](const ClosedPage& page) { write(page, out); });
}

void TreeWriter::write(const ClosedPage& page, std::string& out) {
  const PageId id = next_page_;
  const auto overflow = static_cast<std::uint32_t>(page.pages - 1);
  const std::size_t end = out.size() + page.pages * page_bytes_;
  std::string first_key;
  if (page.level == 0) {
    ENSURE(page.count == leaf_.count());
    first_key = leaf_.first_key();
    leaf_.write_page(id, overflow, out);
  } else {
    BranchBuffer& branch = branches_[page.level - 1];
    first_key = branch.first_key();
    branch.write_page(id, overflow, page.count, out);
  }
  ENSURE(out.size() <= end);
  ENSURE(out.size() + page_bytes_ > end);
  out.resize(end);
  if (branches_.size() == page.level) branches_.emplace_back();
  branches_[page.level].add(first_key, id);
  next_page_ += page.pages;
  root_ = id;
}

Error cannot_hold(const std::string& bucket, const char* what) {
  return {Code::internal, "bucket " + bucket + ": " + what};
}

Status check_size(const std::string& bucket, std::size_t key_bytes, std::size_t value_bytes) {
  if (key_bytes == 0) return cannot_hold(bucket, "an empty key");
  if (key_bytes > kKeyBytesMax) return cannot_hold(bucket, "a key is too long");
  if (value_bytes > kValueBytesMax) return cannot_hold(bucket, "a value is too long");
  return {};
}

std::string bucket_head(PageId root) {
  std::string head;
  append(root, head);
  append(std::uint64_t{0}, head);
  return head;
}

// A bucket's layout, computed from the lengths of its pairs.
struct BucketPlan {
  bool is_inline = false;
  std::uint64_t leaf_bytes = 0;
  std::uint64_t pages = 0;
};

Result<BucketPlan> plan_bucket(const FileWriter::BucketSource& bucket, std::uint32_t page_bytes) {
  BucketPlan plan;
  const auto count = [&plan](const ClosedPage& page) { plan.pages += page.pages; };
  TreeShape shape{page_bytes};
  for (;;) {
    const auto size = bucket.pairs->next_size();
    if (!size) return size.error();
    if (!*size) break;
    const Status fits = check_size(bucket.name, (*size)->key_bytes, (*size)->value_bytes);
    if (!fits) return fits.error();
    shape.add((*size)->key_bytes, (*size)->value_bytes, count);
  }
  plan.leaf_bytes = shape.leaf_bytes();
  // A quarter of a page is bbolt's limit.
  plan.is_inline = kHeadBytes + plan.leaf_bytes <= page_bytes / 4;
  if (!plan.is_inline) shape.finish(count);
  return plan;
}

}  // namespace

struct FileWriter::State {
  std::vector<BucketSource> buckets;
  Options options;
  std::vector<BucketPlan> plans;
  std::uint64_t page_count = 0;
  PageId root = 0;

  std::string out;        // output that has been produced
  std::size_t taken = 0;  // bytes of `out` that next() has returned
  bool has_metas = false;
  std::optional<Error> failed;

  PageId next_page = 2;
  std::size_t current = 0;          // index into `buckets`; at the end, the tree of buckets is next
  std::optional<TreeWriter> tree;   // of the current bucket, unless it is inline
  LeafBuffer inline_pairs;          // of the current bucket, if it is inline
  std::string last_key;             // of the current bucket
  std::vector<std::string> values;  // of the finished buckets, for the tree of buckets
  bool is_complete = false;

  [[nodiscard]] std::uint64_t database_bytes() const { return page_count * options.page_bytes; }
  Status plan();
  // Appends the next part of the file to `out`.
  Status step();
  void write_metas();
  Status step_bucket();
  Status add(const PairSource::Entry& entry);
  Status finish_bucket();
  Status write_root();
  [[nodiscard]] Error has_changed() const {
    return cannot_hold(buckets[current].name, "it changed after its size was computed");
  }
};

Status FileWriter::State::plan() {
  std::uint64_t pages = 2;
  std::uint64_t last_pages = 0;
  const auto count = [&](const ClosedPage& page) {
    pages += page.pages;
    last_pages = page.pages;
  };
  TreeShape shape{options.page_bytes};
  for (std::size_t i = 0; i < buckets.size(); ++i) {
    ENSURE(i == 0 || buckets[i - 1].name < buckets[i].name);
    const auto planned = plan_bucket(buckets[i], options.page_bytes);
    if (!planned) return planned.error();
    plans.push_back(*planned);
    pages += planned->is_inline ? 0 : planned->pages;
    const std::size_t inline_bytes =
        planned->is_inline ? kHeadBytes + static_cast<std::size_t>(planned->leaf_bytes) : 0;
    const Status fits = check_size(buckets[i].name, buckets[i].name.size(), 0);
    if (!fits) return fits;
    shape.add(buckets[i].name.size(), kBucketHeadBytes + inline_bytes, count);
  }
  shape.finish(count);
  page_count = pages;
  root = pages - last_pages;
  return {};
}

Status FileWriter::State::step() {
  if (!has_metas) {
    write_metas();
    return {};
  }
  if (current < buckets.size()) return step_bucket();
  return write_root();
}

void FileWriter::State::write_metas() {
  Meta meta;
  meta.page_bytes = options.page_bytes;
  meta.root = root;
  meta.high_water = page_count;
  meta.transaction = options.transaction;
  out += make_meta_page(0, meta);
  --meta.transaction;
  out += make_meta_page(1, meta);
  has_metas = true;
}

Status FileWriter::State::step_bucket() {
  const BucketSource& bucket = buckets[current];
  if (!plans[current].is_inline && !tree) tree.emplace(options.page_bytes, next_page);
  const auto entry = bucket.pairs->next();
  if (!entry) return entry.error();
  return *entry ? add(**entry) : finish_bucket();
}

Status FileWriter::State::add(const PairSource::Entry& entry) {
  const std::string& name = buckets[current].name;
  const Status fits = check_size(name, entry.key.size(), entry.value.size());
  if (!fits) return fits;
  if (entry.key <= last_key) return cannot_hold(name, "keys out of order");
  last_key = entry.key;
  if (!tree) {
    inline_pairs.add(0, entry.key, entry.value);
    return {};
  }
  tree->add(0, entry.key, entry.value, out);
  // Fail at once, not at the end of the bucket: the reader of the stream was told its size.
  if (tree->next_page() - next_page > plans[current].pages) return has_changed();
  return {};
}

Status FileWriter::State::finish_bucket() {
  const BucketPlan& plan = plans[current];
  std::string value;
  if (tree) {
    tree->finish(out);
    const std::uint64_t pages = tree->next_page() - next_page;
    if (pages != plan.pages) return has_changed();
    value = bucket_head(tree->root());
    next_page = tree->next_page();
    tree.reset();
  } else {
    value = bucket_head(0);
    inline_pairs.write_page(0, 0, value);
    if (value.size() != kBucketHeadBytes + kHeadBytes + plan.leaf_bytes) {
      return has_changed();
    }
  }
  values.push_back(std::move(value));
  last_key.clear();
  ++current;
  return {};
}

Status FileWriter::State::write_root() {
  TreeWriter writer{options.page_bytes, next_page};
  for (std::size_t i = 0; i < buckets.size(); ++i) {
    writer.add(kBucketFlag, buckets[i].name, values[i], out);
  }
  writer.finish(out);
  ENSURE(writer.next_page() == page_count);
  ENSURE(writer.root() == root);
  is_complete = true;
  return {};
}

FileWriter::FileWriter(std::unique_ptr<State> state) : state_{std::move(state)} {}
FileWriter::~FileWriter() = default;
FileWriter::FileWriter(FileWriter&&) noexcept = default;
FileWriter& FileWriter::operator=(FileWriter&&) noexcept = default;

Result<FileWriter> FileWriter::plan(std::vector<BucketSource> buckets) {
  return plan(std::move(buckets), Options{});
}

Result<FileWriter> FileWriter::plan(std::vector<BucketSource> buckets, const Options& options) {
  ENSURE(options.transaction > 0);
  auto state = std::make_unique<State>();
  state->buckets = std::move(buckets);
  state->options = options;
  const Status planned = state->plan();
  if (!planned) return planned.error();
  return FileWriter{std::move(state)};
}

std::uint64_t FileWriter::database_bytes() const {
  return state_->database_bytes();
}

Result<std::string> FileWriter::next(std::size_t bytes) {
  ENSURE(bytes > 0);
  State& state = *state_;
  if (state.failed) return *state.failed;
  while (!state.is_complete && state.out.size() - state.taken < bytes) {
    state.out.erase(0, state.taken);
    state.taken = 0;
    const Status stepped = state.step();
    if (!stepped) {
      state.failed = stepped.error();
      return stepped.error();
    }
  }
  const std::size_t capacity = bytes + bytes / 2;
  if (state.taken > 0 || state.out.size() < bytes || state.out.size() > capacity) {
    std::string part = state.out.substr(state.taken, bytes);  // of a long leaf, or the last part
    state.taken += part.size();
    return part;
  }
  // The usual chunk is handed over, and only the few bytes beyond it are copied.
  std::string chunk = std::exchange(state.out, {});
  state.out.reserve(capacity);
  state.out.append(chunk, bytes);
  chunk.resize(bytes);
  return chunk;
}

Status FileWriter::write_to(Sink sink, std::size_t chunk_bytes) {
  for (;;) {
    const auto chunk = next(chunk_bytes);
    if (!chunk) return chunk.error();
    if (chunk->empty()) return {};
    const Status taken = sink(*chunk);
    if (!taken) return taken;
  }
}

}  // namespace quorate::boltfile
