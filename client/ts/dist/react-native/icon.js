import { jsx as _jsx } from "react/jsx-runtime";
import { View } from "react-native";
import { useDirection } from "./theme.js";
const icons = {
    add: [[12, 5, 12, 19], [5, 12, 19, 12]],
    back: [[15, 5, 8, 12], [8, 12, 15, 19]],
    camera: [[3, 8, 21, 8], [21, 8, 21, 20], [21, 20, 3, 20], [3, 20, 3, 8], [9, 5, 15, 5], [12, 14, 4]],
    check: [[5, 13, 10, 18], [10, 18, 19, 7]],
    close: [[6, 6, 18, 18], [18, 6, 6, 18]],
    down: [[6, 10, 12, 16], [12, 16, 18, 10]],
    file: [[6, 3, 13, 3], [13, 3, 18, 8], [18, 8, 18, 21], [18, 21, 6, 21], [6, 21, 6, 3], [10, 13, 14, 13], [10, 17, 14, 17]],
    more: [[5, 12, 2], [12, 12, 2], [19, 12, 2]],
    next: [[9, 5, 16, 12], [16, 12, 9, 19]],
    poll: [[5, 7, 14, 7], [5, 12, 19, 12], [5, 17, 11, 17]],
    search: [[10.5, 10.5, 7.5], [15.5, 15.5, 20, 20]],
    send: [[12, 19, 12, 5], [6, 11, 12, 5], [18, 11, 12, 5]],
};
/** An icon, which is mirrored in a right-to-left layout. */
export function Icon({ icon, color }) {
    const sign = useDirection() === "rtl" ? -1 : 1;
    const styleOf = (stroke) => {
        if (stroke.length === 3) {
            const [x, y, radius] = stroke;
            return { start: x - radius, top: y - radius, width: 2 * radius, height: 2 * radius, borderWidth: 2, borderColor: color };
        }
        const [x1, y1, x2, y2] = stroke;
        const width = Math.hypot(x2 - x1, y2 - y1) + 2;
        const rotate = `${sign * Math.atan2(y2 - y1, x2 - x1)}rad`;
        return { start: (x1 + x2 - width) / 2, top: (y1 + y2) / 2 - 1, width, height: 2, backgroundColor: color, transform: [{ rotate }] };
    };
    return (_jsx(View, { "aria-hidden": true, style: { width: 24, height: 24 }, children: icons[icon].map((stroke, i) => _jsx(View, { style: [{ position: "absolute", borderRadius: 12 }, styleOf(stroke)] }, i)) }));
}
