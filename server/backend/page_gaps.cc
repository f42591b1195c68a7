// The formats are those of https://sqlite.org/fileformat2.html, sections 1.6 and 4.1.
#include "server/backend/page_gaps.h"

#include <algorithm>
#include <array>
#include <fcntl.h>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "common/byte_order.h"
#include "common/function_ref.h"
#include "common/rng.h"
#include "server/backend/checkpoint.h"

namespace quorate::backend {
namespace {

// The sample of a table consists of runs of neighbouring leaves.
constexpr std::size_t kSampledRuns = 128;
constexpr std::size_t kLeavesPerRun = 16;
constexpr int kSampledLevelsMax = 20;  // as in SQLite; a corrupt tree may have a cycle

// A page of a b-tree. The bytes may be corrupt.
struct SampledPage {
  enum Kind : char { index_interior = 2, table_interior = 5, index_leaf = 10, table_leaf = 13 };
  static constexpr std::size_t kLeafHeaderBytes = 8;
  static constexpr std::size_t kInteriorHeaderBytes = 12;
  static constexpr std::size_t kOffsetBytes = 2;

  template <class Number = std::uint16_t>
  [[nodiscard]] Number number(std::size_t at) const {
    return at + sizeof(Number) <= bytes.size() ? get_big_endian<Number>(&bytes[at]) : 0;
  }
  [[nodiscard]] bool is(Kind kind) const { return bytes[0] == kind; }
  [[nodiscard]] bool is_interior() const { return is(table_interior) || is(index_interior); }

  // Where the cells begin, in the order of their keys.
  [[nodiscard]] std::vector<std::size_t> offsets() const {
    const std::size_t first = is_interior() ? kInteriorHeaderBytes : kLeafHeaderBytes;
    std::vector<std::size_t> found(std::min<std::size_t>(number(3), bytes.size() / kOffsetBytes));
    for (std::size_t i = 0; i < found.size(); ++i) {
      found[i] = std::min<std::size_t>(number(first + kOffsetBytes * i), bytes.size() - 1);
    }
    return found;
  }

  [[nodiscard]] std::vector<std::uint32_t> children() const {
    std::vector<std::uint32_t> found;
    for (const std::size_t offset : offsets()) found.push_back(number<std::uint32_t>(offset));
    found.push_back(number<std::uint32_t>(kLeafHeaderBytes));
    return found;
  }

  // The space that each cell takes. A cell ends where another one or a free block begins.
  [[nodiscard]] std::vector<std::size_t> cell_sizes() const {
    std::vector<std::size_t> cells = offsets();
    std::vector<std::size_t> ends{cells.rbegin(), cells.rend()};
    for (std::size_t before = 0, block = number(1); before < block;) {
      ends.push_back(block);
      before = std::exchange(block, number(block));
    }
    ends.push_back(bytes.size());
    std::ranges::sort(ends);
    for (std::size_t& cell : cells)
      cell = *std::ranges::upper_bound(ends, cell) - cell + kOffsetBytes;
    return cells;
  }

  std::string bytes;
};

// Reads the newest committed version of a page.
class CommittedPages {
 public:
  CommittedPages(Database& database, const KeptFile& file, std::size_t write_ahead_pages)
      : page_bytes_{static_cast<std::size_t>(database.number("PRAGMA page_size"))},
        file_{file.descriptor()},
        write_ahead_{Descriptor::open(database.path() + "-wal", O_RDONLY)} {
    std::array<char, sizeof(std::uint32_t)> page{};
    for (std::size_t frame = 0; frame < write_ahead_pages; ++frame) {
      const std::size_t offset = write_ahead_offset(frame, page_bytes_);
      if (read_all_at(write_ahead_.get(), offset, page) != page.size()) break;
      frames_[get_big_endian<std::uint32_t>(page.data())] = frame;
    }
  }

  [[nodiscard]] std::size_t page_bytes() const { return page_bytes_; }

  // Lets a cold disk read these pages at the same time, and without the kernel's read-ahead.
  void request(std::span<const std::uint32_t> pages) const {
    for (const std::uint32_t page : pages) {
      ::posix_fadvise(file_, static_cast<off_t>((page - 1) * page_bytes_),
                      static_cast<off_t>(page_bytes_), POSIX_FADV_WILLNEED);
    }
  }

  // An unreadable page consists of zeros.
  [[nodiscard]] SampledPage read(std::uint32_t number) const {
    SampledPage page{std::string(page_bytes_, 0)};
    if (const auto frame = frames_.find(number); frame != frames_.end()) {
      const std::size_t end = write_ahead_offset(frame->second + 1, page_bytes_);
      (void)read_all_at(write_ahead_.get(), end - page_bytes_, page.bytes);
    } else {
      (void)read_all_at(file_, (number - 1) * page_bytes_, page.bytes);
    }
    return page;
  }

 private:
  std::size_t page_bytes_;
  int file_;
  Descriptor write_ahead_;  // SQLite holds no lock on this file, so closing it is safe
  std::unordered_map<std::uint32_t, std::size_t> frames_;  // by page
};

// All results are the pages that a copy would save.
class GapSampler {
 public:
  explicit GapSampler(const CommittedPages& pages)
      : pages_{pages}, leaf_bytes_{pages.page_bytes() - SampledPage::kLeafHeaderBytes} {}

  double saved_below(std::uint32_t number, std::size_t runs, int level = 0) {
    const SampledPage page = pages_.read(number);
    if (!page.is_interior() || level == kSampledLevelsMax) return 0;
    const std::vector<std::uint32_t> children = page.children();
    if (pages_.read(children.front()).is_interior()) {
      return sum_of_sample(children.size(), runs, [&](std::size_t child, std::size_t its_runs) {
        return saved_below(children[child], its_runs, level + 1);
      });
    }
    const std::size_t count = (children.size() + kLeavesPerRun - 1) / kLeavesPerRun;
    const bool is_table = page.is(SampledPage::table_interior);
    return sum_of_sample(count, runs, [&](std::size_t run, std::size_t /*its_runs*/) {
      const std::size_t begin = run * children.size() / count;
      const std::size_t end = (run + 1) * children.size() / count + (is_table ? 1 : 0);
      const auto leaves = std::span{children}.first(std::min(end, children.size())).subspan(begin);
      pages_.request(leaves);
      return is_table ? saved_in_table(leaves) : saved_in_index(leaves);
    });
  }

 private:
  // Spreads the runs evenly over the parts, because the gaps depend on the age of the rows.
  double sum_of_sample(std::size_t parts, std::size_t runs,
                       FunctionRef<double(std::size_t part, std::size_t runs)> measure) {
    const std::size_t groups = std::min(parts, runs);
    double sum = 0;
    for (std::size_t i = 0; i < groups; ++i) {
      const auto share = [&](std::size_t all) { return (i + 1) * all / groups - i * all / groups; };
      const std::size_t part = i * parts / groups + rng_.below(share(parts));
      sum += static_cast<double>(share(parts)) * measure(part, share(runs));
    }
    return sum;
  }

  // SQLite appends rows to a leaf until one does not fit. The result is how far the first row of
  // the last leaf would move forward. That is exactly 0 in a packed table, whatever the rows'
  // sizes.
  [[nodiscard]] double saved_in_table(std::span<const std::uint32_t> leaves) const {
    std::size_t full_leaves = 0;
    std::size_t filled = 0;
    for (const std::uint32_t& number : leaves) {
      const SampledPage leaf = pages_.read(number);
      if (!leaf.is(SampledPage::table_leaf)) return 0;
      for (const std::size_t cell : leaf.cell_sizes()) {
        if (filled + cell > leaf_bytes_) {
          ++full_leaves;
          filled = 0;
        }
        if (&number == &leaves.back()) break;
        filled += cell;
      }
    }
    return static_cast<double>(leaves.size() - 1) - static_cast<double>(full_leaves) -
           static_cast<double>(filled) / static_cast<double>(leaf_bytes_);
  }

  // A table WITHOUT ROWID is an index. Sorted inserts fill seven eighths of its pages (measured),
  // and an interior page holds one more row for each leaf.
  [[nodiscard]] double saved_in_index(std::span<const std::uint32_t> leaves) const {
    std::size_t cells = 0;
    std::size_t bytes = 0;
    for (const std::uint32_t number : leaves) {
      const SampledPage leaf = pages_.read(number);
      if (!leaf.is(SampledPage::index_leaf)) return 0;
      for (const std::size_t cell : leaf.cell_sizes()) {
        ++cells;
        bytes += cell;
      }
    }
    if (cells == 0) return 0;
    const std::size_t capacity = std::max<std::size_t>(cells * leaf_bytes_ / bytes, 1);
    const std::size_t packed = capacity - capacity / 8;
    return static_cast<double>(leaves.size()) -
           static_cast<double>(cells) / static_cast<double>(packed);
  }

  const CommittedPages& pages_;
  std::size_t leaf_bytes_;  // for cells
  Rng rng_{1};              // even steps could follow a pattern in the rows
};

}  // namespace

std::int64_t estimate_gap_bytes(Database& database, const KeptFile& file,
                                std::size_t write_ahead_pages) {
  const CommittedPages pages{database, file, write_ahead_pages};
  GapSampler sampler{pages};
  double saved = 0;
  Statement roots{database, "SELECT rootpage FROM sqlite_schema WHERE rootpage > 0"};
  while (roots.step()) {
    saved += sampler.saved_below(static_cast<std::uint32_t>(roots.column(0)), kSampledRuns);
  }
  const auto all = static_cast<double>(database.number("PRAGMA page_count"));
  return static_cast<std::int64_t>(std::clamp(saved, 0.0, all)) *
         static_cast<std::int64_t>(pages.page_bytes());
}

}  // namespace quorate::backend
