// The layout of go-yaml v2, which kubectl uses. libyaml's emitter has the same, but allocates for
// every scalar and cannot be told to escape invisible characters.
#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>

#include "common/kube/writers.h"
#include "common/kube/yaml_style.h"
#include "common/text/utf8.h"

namespace quorate::kube {
namespace {

constexpr std::size_t kYamlIndent = 2;
constexpr std::size_t kFoldColumn = 80;
constexpr std::size_t kSimpleKeyBytesMax = 128;
constexpr std::size_t kNeverFold = SIZE_MAX;  // in place of an indent

class YamlWriter {
 public:
  explicit YamlWriter(const Options& options)
      : bytes_max_{options.document_bytes_max}, keeps_lines_{options.is_for_diff} {}

  std::string write(const Node& root) && {
    write_item(root, 0);
    end_line();
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool is_full() const { return out_.size() > bytes_max_; }
  [[nodiscard]] std::size_t column() const { return out_.size() - line_begin_; }

  void end_line() {
    if (!out_.ends_with('\n')) out_ += '\n';  // a block may have ended it
  }

  void begin_line(std::size_t indent) {
    end_line();
    line_begin_ = out_.size();
    out_.append(indent, ' ');
  }

  // Begins on the current line, whose column is `indent`.
  void write_item(const Node& node, std::size_t indent) {
    if (node.children.empty()) return write_scalar(node, std::max(indent, kYamlIndent));
    if (node.kind == Node::Kind::object) return write_members(node, indent);
    for (const Node& element : node.children) {
      if (is_full()) return;
      if (&element != node.children.data()) begin_line(indent);
      out_ += "- ";
      write_item(element, indent + kYamlIndent);
    }
  }

  void write_members(const Node& object, std::size_t indent) {
    std::vector<const Node*> members = object.members();
    const auto is_before = [](const Node* a, const Node* b) {
      return is_yaml_key_before(a->name, b->name);
    };
    // The order is not transitive for all keys. Unlike std::sort, a merge sort survives that.
    if (!std::is_sorted(members.begin(), members.end(), is_before)) {
      std::stable_sort(members.begin(), members.end(), is_before);
    }
    for (const Node* member : members) {
      if (is_full()) return;
      if (member != members.front()) begin_line(indent);
      write_member(*member, indent);
    }
  }

  void write_member(const Node& member, std::size_t indent) {
    const std::size_t inner = indent + kYamlIndent;
    if (member.name.size() > kSimpleKeyBytesMax || member.name.find('\n') != std::string::npos) {
      out_ += "? ";
      write_string(member.name, inner);
      begin_line(indent);
      out_ += ": ";
      return write_item(member, inner);
    }
    write_string(member.name, kNeverFold);
    out_ += ':';
    if (member.children.empty()) {
      out_ += ' ';
      return write_scalar(member, inner);
    }
    const std::size_t next = member.kind == Node::Kind::array ? indent : inner;
    begin_line(next);
    write_item(member, next);
  }

  void write_scalar(const Node& node, std::size_t indent) {
    if (node.kind == Node::Kind::string) return write_string(node.text, indent);
    if (node.kind == Node::Kind::literal) return write_literal(node.text);
    out_ += node.kind == Node::Kind::object ? "{}" : "[]";
  }

  // A fraction, or a number beyond 64 bits, is printed like Go's %g.
  void write_literal(const std::string& text) {
    const char* end = text.data() + text.size();
    const auto parses_as = [&](auto& number) {
      const auto result = std::from_chars(text.data(), end, number);
      return result.ec == std::errc{} && result.ptr == end;
    };
    std::int64_t whole = 0;
    std::uint64_t large = 0;
    double number = 0;
    if (text[0] > '9' || parses_as(whole) || parses_as(large) || !parses_as(number)) {
      out_ += text;
      return;
    }
    std::array<char, 32> digits{};
    char* begin = digits.data();
    const auto printed =
        std::to_chars(begin, begin + digits.size(), number, std::chars_format::general);
    out_.append(begin, printed.ptr);
  }

  void write_string(std::string_view text, std::size_t indent) {
    const YamlStyle style = yaml_style_of(text);
    if (style == YamlStyle::block || (keeps_lines_ && fits_yaml_block(text))) {
      return write_block(text, indent);
    }
    if (style == YamlStyle::plain) {
      const auto is_simple = [](unsigned char c) { return c != ' ' && c < 0x80; };
      if (!std::all_of(text.begin(), text.end(), is_simple)) {
        return write_folded(text, style, indent);
      }
      out_ += text;
      return;
    }
    const char quote = style == YamlStyle::single_quoted ? '\'' : '"';
    out_ += quote;
    write_folded(text, style, indent);
    out_ += quote;
  }

  // Breaks a long line at a blank.
  void write_folded(std::string_view text, YamlStyle style, std::size_t indent) {
    const bool has_escapes = style == YamlStyle::double_quoted;
    for (std::size_t at = 0; at < text.size() && !is_full(); ++at) {
      const char c = text[at];
      if (c == ' ' && indent != kNeverFold && column() > kFoldColumn && at > 0 &&
          at + 1 < text.size() && text[at - 1] != ' ' && (has_escapes || text[at + 1] != ' ')) {
        begin_line(indent);
        if (text[at + 1] == ' ') out_ += '\\';
      } else if (static_cast<unsigned char>(c) >= 0x80) {
        const std::string_view character = text.substr(at, utf8_length(text.substr(at)));
        write_wide(character);
        at += character.size() - 1;
      } else if (has_escapes && (c < ' ' || c == 0x7f || c == '"' || c == '\\')) {
        write_escape(static_cast<char32_t>(c));
        if (keeps_lines_ && c == '\n' && at + 1 < text.size()) {
          out_ += '\\';  // an escaped line break adds nothing to the string
          begin_line(indent);
          if (text[at + 1] == ' ') out_ += '\\';
        }
      } else {
        if (c == '\'' && style == YamlStyle::single_quoted) out_ += c;
        out_ += c;
      }
    }
  }

  void write_wide(std::string_view character) {
    const char32_t code = utf8_character(character);
    if (is_escaped_in_yaml(code)) return write_escape(code);
    out_ += character;
    line_begin_ += character.size() - 1;  // columns count characters
  }

  void write_escape(char32_t code) {
    static constexpr std::u32string_view kCodes{U"\0\a\b\t\n\v\f\r\x1b\"\\\x85\u2028\u2029", 14};
    static constexpr std::string_view kLetters = "0abtnvfre\"\\NLP";
    out_ += '\\';
    if (const auto at = kCodes.find(code); at != std::u32string_view::npos) {
      out_ += kLetters[at];
      return;
    }
    const int width = code <= 0xff ? 2 : code <= 0xffff ? 4 : 8;
    std::array<char, 16> digits{};
    const int size = std::snprintf(digits.data(), digits.size(), "%0*X", width, unsigned{code});
    out_ += width == 2 ? 'x' : width == 4 ? 'u' : 'U';
    out_.append(digits.data(), static_cast<std::size_t>(size));
  }

  void write_block(std::string_view text, std::size_t indent) {
    out_ += text[0] == ' ' || text[0] == '\t' || text[0] == '\n' ? "|2" : "|";
    if (!text.ends_with('\n')) out_ += '-';
    if (text == "\n" || text.ends_with("\n\n")) out_ += '+';
    out_ += '\n';
    while (!text.empty() && !is_full()) {
      const std::string_view line = text.substr(0, text.find('\n'));
      if (!line.empty()) out_.append(indent, ' ').append(line);
      out_ += '\n';
      text.remove_prefix(std::min(line.size() + 1, text.size()));
    }
  }

  std::size_t bytes_max_;
  bool keeps_lines_;
  std::string out_;
  std::size_t line_begin_ = 0;
};

}  // namespace

std::string to_yaml(const Node& root, const Options& options) {
  return YamlWriter{options}.write(root);
}

}  // namespace quorate::kube
