// The one writer of the table's file.
#pragma once

#include <array>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "server/backend/backend.h"
#include "server/backend/kept_file.h"
#include "server/backend/schema.h"
#include "server/backend/sqlite.h"
#include "server/backend/v2_tables.h"
#include "server/replica/ports.h"
#include "server/v2/store/store.h"

namespace quorate::backend {

// Thread: the store's thread. Failures throw SqliteError.
class BackendWriter {
 public:
  explicit BackendWriter(const Options& options);

  [[nodiscard]] Loaded load();
  void load_rows(const std::function<void(mvcc::RowPtr)>& take);
  [[nodiscard]] Status load_v2_store(v2store::Store& v2_store);

  // Nobody else uses the file any more, and nobody can; of this writer only the end may follow.
  // False: somebody does, and nothing has changed.
  [[nodiscard]] bool retire();
  // Everything gives way to what the table at `path` holds; to be loaded then. Others may read
  // meanwhile.
  void copy_from(const std::string& path);

  // All batches as one transaction.
  [[nodiscard]] replica::BackendWritten write(const std::vector<replica::BackendBatch>& batches);
  // Deletes rows, ascending, as one transaction.
  replica::BackendWritten drop(std::span<const RowNumber> rows);

  // True when so much was committed since the last checkpoint that the write-ahead file, or the log
  // that is kept until then, would grow too long.
  [[nodiscard]] bool wants_checkpoint() const;
  // The same while rows are dropped or pages given back, which shall not take much room themselves.
  [[nodiscard]] bool wants_checkpoint_between_slices() const;
  [[nodiscard]] bool is_synced() const { return durable_ == applied_; }
  // Makes what was written durable; returns the state then. `patience`: nobody waits for the end of
  // it, so the disk may have so much time.
  replica::BackendWritten checkpoint(std::chrono::nanoseconds timeout = {});
  // Gives the write-ahead file's room back to the file system, unless readers still need it.
  void truncate_write_ahead();
  [[nodiscard]] std::size_t write_ahead_bytes() const { return write_ahead_pages_ * page_bytes_; }

  // About a second passed; `idle`: rows have stopped coming.
  enum class Pace : std::uint8_t { busy, idle };
  void tick(Pace pace);
  // Empty pages beyond those that new rows will soon fill.
  [[nodiscard]] std::int64_t surplus_pages();
  [[nodiscard]] std::int64_t empty_pages();
  [[nodiscard]] std::int64_t pages();  // in all
  // Gives some empty pages back to the file system: what a batch of rows can wait for. The file
  // becomes shorter with the next checkpoint.
  void vacuum_slice();
  static constexpr std::int64_t kPagesPerSlice = 256;
  [[nodiscard]] replica::BackendSize size();

 private:
  void write_batch(const replica::BackendBatch& batch, V2StorePages& v2_store_pages);
  [[nodiscard]] const V2StorePages& v2_store_pages();
  [[nodiscard]] std::int64_t data_pages();
  void insert(const std::vector<const mvcc::Row*>& rows);
  void change(const replica::BucketChange& change);
  void save_applied(Index applied, Term term);
  void checkpoint_if_there_is_space();
  void committed(std::size_t write_ahead_pages);
  [[nodiscard]] std::size_t uncopied_bytes() const;
  [[nodiscard]] replica::BackendWritten state();

  KeptFile file_;  // first: closed after the connection
  Database database_;
  struct BucketStatements;
  struct Statements;
  std::shared_ptr<Statements> statements_;  // never shared; shared_ptr for the incomplete type
  bool syncs_;
  std::size_t checkpoint_bytes_;
  std::size_t page_bytes_ = 0;
  std::chrono::steady_clock::time_point checkpoint_ended_ = std::chrono::steady_clock::now();
  std::size_t write_ahead_pages_ = 0;           // in the write-ahead file
  std::size_t copied_pages_ = 0;                // of them, at the last checkpoint
  std::size_t log_bytes_ = 0;                   // of the log since the last checkpoint
  std::size_t recent_bytes_ = 0;                // of rows, in about the last minute
  std::optional<V2StorePages> v2_store_pages_;  // counted once, then kept up by each write
  RowNumber last_row_;
  Index applied_;
  Index durable_;
};

}  // namespace quorate::backend
