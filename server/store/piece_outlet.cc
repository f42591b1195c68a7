#include "server/store/piece_outlet.h"

#include <algorithm>
#include <string>

namespace quorate::store {
namespace {

// An end that takes less is not waited for while the table's past is held. Only the waiting counts:
// on a busy machine the making end is the slow one, and a file would slow it down further.
constexpr std::chrono::seconds kHeadStart{1};
constexpr std::chrono::nanoseconds kPatiencePerByte{50};  // 20 MB a second
constexpr std::chrono::nanoseconds kPatienceMax = std::chrono::seconds{10};

Error given_up() {
  return {Code::cancelled, "the snapshot was given up"};
}

}  // namespace

void PieceOutlet::begin(std::uint64_t bytes) {
  size_ = bytes;
  patience_ = kHeadStart;
}

Status PieceOutlet::add(std::string_view chunk) {
  if (!file_.is_open()) {
    const std::uint64_t remaining = size_ - sent_ - chunk.size();
    Piece piece{std::string{chunk}, remaining};
    patience_ = std::min(patience_ + kPatiencePerByte * std::ssize(chunk), kPatienceMax);
    const auto latest = std::chrono::steady_clock::now() + patience_;
    const auto outcome = pipe_.push(std::move(piece), latest);
    patience_ = latest - std::chrono::steady_clock::now();
    if (outcome == PiecePipe::Outcome::closed) return given_up();
    if (outcome == PiecePipe::Outcome::taken) {
      sent_ += chunk.size();
      return {};
    }
    if (auto created = file_.create_in(directory_); !created) return created;
    if (auto fits = file_.check_room(size_ - sent_); !fits) return fits;
  }
  return file_.append(chunk);
}

Status PieceOutlet::finish(std::size_t piece_bytes) {
  const std::uint64_t begin = sent_;  // of the file, in the image
  while (sent_ < size_) {
    Piece piece;
    piece.bytes.resize(std::min<std::uint64_t>(piece_bytes, size_ - sent_));
    if (auto read = file_.read(sent_ - begin, piece.bytes); !read) return read;
    sent_ += piece.bytes.size();
    piece.remaining = size_ - sent_;
    if (pipe_.push(std::move(piece)) == PiecePipe::Outcome::closed) return given_up();
  }
  return {};
}

}  // namespace quorate::store
