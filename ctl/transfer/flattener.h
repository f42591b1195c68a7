// Makes an entry of each value in nested maps and lists. The key is the value's path:
//
//   {"db": {"port": 5432, "hosts": ["a", "b"]}}   gives db/port, db/hosts/0 and db/hosts/1
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ctl/transfer/read/entry.h"
#include "ctl/transfer/read/events.h"

namespace quorate::ctl::transfer {

// The number of items of each list, by its folder, such as "db/hosts/".
using ListSizes = std::map<std::string, std::uint64_t>;

class Flattener final : public Events {
 public:
  // The file of a directory gets other advice, because --flatten also applies to its neighbours.
  explicit Flattener(TakeEntry take, bool is_in_directory = false)
      : take_{std::move(take)}, is_in_directory_{is_in_directory} {}

  Status begin_list(std::uint64_t line) override;
  Status end_list() override;
  Status begin_object(std::uint64_t line) override { return open(line, std::nullopt); }
  Status end_object() override { return close(); }
  Status text(std::string text, std::uint64_t line) override;
  Status null(std::uint64_t line) override;
  void end_document() override { ++document_; }

  // A list replaces the whole list of an earlier document, as in Spring and Helm.
  [[nodiscard]] bool has_later_lists() const { return !later_lists_.empty(); }
  [[nodiscard]] bool is_in_replaced_list(std::string_view key, std::uint64_t document) const;
  // The lists that are not within another list.
  [[nodiscard]] const ListSizes& outer_lists() const { return outer_lists_; }
  // True if the text was one map. A sequence of maps would look complete without its last ones.
  [[nodiscard]] bool has_certain_end() const { return outer_maps_ == 1; }
  [[nodiscard]] bool has_map() const { return outer_maps_ > 0; }

 private:
  struct Level {
    std::size_t folder_bytes = 0;                       // of `folder_` outside this level
    std::optional<std::uint64_t> next_index;            // only in a list
    std::map<std::string, std::uint64_t> nested_lines;  // by the names of its maps and lists
    std::map<std::string, std::uint64_t> value_lines;   // by the names of its first other values
  };

  [[nodiscard]] Error no_map(std::uint64_t line) const;
  Status open(std::uint64_t line, std::optional<std::uint64_t> first_index);
  Status close();
  [[nodiscard]] bool awaits_name() const { return !levels_.back().next_index && !name_; }
  [[nodiscard]] Status check_name(const std::map<std::string, std::uint64_t>& lines) const;
  // The name or the index of the value that comes now.
  std::string take_name();
  Status take_value(std::optional<std::string> value, std::uint64_t line);

  const TakeEntry take_;
  const bool is_in_directory_;
  std::vector<Level> levels_;
  std::string folder_;  // of the innermost level
  std::optional<std::string> name_;
  std::uint64_t name_line_ = 0;
  std::uint64_t document_ = 0;
  std::map<std::string, std::uint64_t, std::less<>> later_lists_;  // the last document, by folder
  ListSizes outer_lists_;
  std::uint64_t outer_maps_ = 0;
  std::uint64_t given_bytes_ = 0;     // of all names and values
  std::uint64_t repeated_bytes_ = 0;  // of the folders of all keys
};

}  // namespace quorate::ctl::transfer
